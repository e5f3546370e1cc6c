import { traitsOf } from '@qflow/protocols';
import { isNumber } from '../../instruments/effects/amounts.ts';
import { type Fact, STEP } from '../../instruments/effects/facts.ts';
import { isQueued, isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Difference } from '../grader.ts';

// Signs that a row holds no data of its own: a copy in a cache, the counter of the next key, or a login session.

/** The commands with which Redis drops the oldest entries of a list, a sorted set or a stream. */
const TRIMS = /\b(ltrim|xtrim|zremrangeby\w+)\b/i;

const movesCount = ({ pair, paths }: Difference): boolean =>
  paths.some((path) => pair.some((line) => line?.fields.get(path)?.startsWith(STEP)));

/** A new key of a cache. An old value would stay for good, and an entry of a list may be a job, unless the code trims that list. */
export function isNewCopy(difference: Difference): boolean {
  const { fact, after, calls = [] } = difference;
  const isTrimmed = calls.some((call) => isWrittenBy(fact, call) && TRIMS.test(call.shape));
  return after === 'fault' && fact.kind === 'added' && !movesCount(difference) && (!isQueued(fact) || isTrimmed);
}

/** A session beside the data of its request. Without other data, as in a logout, the session is the data. */
export const isOnlySession = (difference: Difference): boolean =>
  difference.hasOtherData && difference.pair.some((line) => line?.isSession) && !movesCount(difference);

/**
 * A row that only counts up by one, and whose number the request then gives to its new row as the key. A count of rows may equal a key that the
 * database has generated, so the insert has to set every column that has this number.
 */
export function givesOutKeys({ fact, after, outcomes, calls = [] }: Difference): boolean {
  const columns = [...(fact.before ?? fact.fields).keys()];
  if (after !== 'fault' || columns.length > 2 || fact.subject.includes('#')) return false;
  return outcomes.some((lines) => {
    const counter = lines.find((line) => line.fact.subject === fact.subject)?.fact;
    const numbers = [...(counter?.fields ?? [])].flatMap(([path, values]) => (path.endsWith(STEP) ? [] : values));
    const [next, ...others] = numbers.filter(isNumber);
    const steps = [...(counter?.fields ?? [])].flatMap(([path, values]) => (path.endsWith(STEP) ? values : []));
    if (next === undefined || others.length > 0 || steps.some((step) => step !== '1')) return false;
    // The key of a new parent is no counter, although its child takes that key.
    if (counter!.kind === 'added' && counter!.keys?.includes(next)) return false;
    const later = calls.slice(calls.findIndex((call) => isWrittenBy(fact, call)) + 1 || calls.length);
    return lines.some((line) => line.fact.subject !== fact.subject && hasGivenKey(line.fact, next, later));
  });
}

function hasGivenKey(fact: Fact, key: string, calls: readonly Call[]): boolean {
  if (fact.kind !== 'added' || !fact.newKey?.match(/\d+/g)?.includes(key)) return false;
  const { hasTransactions, storesDocuments, effect } = traitsOf(fact.store!.protocol);
  const inserts = calls.filter((call) => call.kind === 'write' && isWrittenBy(fact, call));
  if (!hasTransactions || storesDocuments) return effect === 'stores' && inserts.length > 0;
  const listed = inserts.flatMap(({ shape }) => /\((.*?)\)/.exec(shape)?.[1]?.split(/, ?/) ?? []);
  return [...fact.fields].every(([path, values]) => values.join() !== key || listed.includes(path.toLowerCase()));
}
