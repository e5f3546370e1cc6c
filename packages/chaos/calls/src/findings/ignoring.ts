import { brokenReadIn } from '../cases/violation.ts';
import {
  factOf,
  isRead,
  isStored,
  type LinePair,
  lineOf,
  linesIn,
  type Mismatch,
  pairsIn,
  pathsIn,
} from '../instruments/effects/compare.ts';
import { isIdColumn, STATUS, STEP } from '../instruments/effects/facts.ts';
import { hasTime } from '../instruments/effects/generated.ts';
import { allPairsIn, type Excuse } from '../instruments/effects/grader.ts';
import type { Line } from '../instruments/effects/masks.ts';
import { isNamedAmount, isNamedNote, spellingOf, tableOf } from '../instruments/effects/names.ts';
import { isSent, isWrittenBy } from '../instruments/effects/roles.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { isRace, type Occurrence } from './occurrence.ts';

// The lines of the configuration that move a difference between failure and note.

const excuses: Readonly<Record<Excuse, string>> = {
  refusal: 'it counts or logs attempts, also those that are refused',
  retry: 'a retry gives exactly the sound state',
  'unseen-by-reads': 'the reads query this data, and show no difference',
  'each-process': 'each new process makes this call again',
  gap: 'the failed request left nothing, and its retry only got other numbers',
  savepoint: 'the code rolls this write back to a savepoint, and commits the rest',
  expires: 'the key expires, and no read shows a difference',
  'other-store': 'no transaction spans both stores, and no read shows a difference',
  'error-path': 'only an error path writes this, and no read shows a difference',
  replaced: 'the tests replace its receiver, so its consequence is not known',
  name: 'the name suggests a log, a message or a count of attempts',
};

export const quoted = (name: string): string => (/^\w[\w./ -]*$/.test(name) ? name : `'${name.replaceAll("'", "''")}'`);

/** The narrowest names that cover a difference, as a list in YAML. */
export function listOf(mismatch: Mismatch): string {
  const names = pairsIn(mismatch).flatMap((pair) => {
    const { fact } = lineOf(pair);
    const columns = pathsIn(pair)
      .filter((path) => path !== STATUS)
      .map((path) => spellingOf(fact, path).replaceAll('[]', ''));
    if (fact.store === undefined) return columns;
    const isRow = (fact.kind === 'added' || fact.kind === 'removed') && pair.includes(undefined);
    return isRow ? tableOf(fact) : columns.map((column) => `${tableOf(fact)}.${column.split('.')[0]}`);
  });
  const widest = [...new Set(names)].filter((name) => !names.some((other) => name.startsWith(`${other}.`)));
  return `[${widest.map(quoted).join(', ')}]`;
}

export const adviceToCompare = (excuse: Excuse, mismatch: Mismatch): string =>
  `Only a note, since ${excuses[excuse]}. To fail on it, add under "target": compare: ${listOf(mismatch)}`;

/** For a failure that no read shows, and that the calls cannot tell from a log, a lease or a refund. */
export function adviceToIgnore(occurrence: Occurrence): string | undefined {
  const { violation, subject } = occurrence;
  const { mismatch } = violation;
  if (mismatch === undefined || violation.rule === 'both-accepted' || brokenReadIn(violation)) return undefined;
  if (violation.rule === 'half-done' && violation.payment) return undefined;
  const unsent = subject?.allReads?.flatMap(({ touches = [] }) => touches) ?? [];
  const mayShow = (line: Line): boolean => isRead(line) || isAmong(line.fact.subject, unsent);
  const ways = violation.rule === 'half-done' ? [mismatch, { missing: [], extra: violation.left }] : [mismatch];
  const unread = ways.filter((one) => linesIn(one).length > 0 && !linesIn(one).some(mayShow));
  const advice = (condition: string, fits: (pairs: readonly LinePair[]) => boolean): string | undefined => {
    const fitting = unread.find((one) => fits(pairsIn(one)));
    return fitting && `If ${condition}, add under "target": ignore: ${listOf(fitting)}`;
  };
  const { effect } = (violation.rule === 'stuck-retry' && violation.leftover) || violation;
  const mayBeLeased =
    !isRace(occurrence) && (effect ? allPairsIn(effect.differences) : pairsIn(mismatch)).some(keepsTime);
  return (
    advice('this call changes nothing that matters, as a search does', (pairs) => pairs.map(factOf).every(isSent)) ??
    // The work that waits for a lease is missing too.
    advice('this is a lease that expires', (pairs) => mayBeLeased && !pairs.some(hasWrongNumber)) ??
    advice('this is only a log', (pairs) => pairs.every((pair) => mayBeLog(pair, occurrence)))
  );
}

/** A new row without an amount, in a table that the requests never query or edit, and beside their other data. */
function mayBeLog(pair: LinePair, { requests = [], subject }: Occurrence): boolean {
  const fact = factOf(pair);
  const calls = requests.flatMap((one) => one.calls);
  return (
    ['added', 'shared'].includes(fact.kind) &&
    ![...fact.fields.keys()].some(isNamedAmount) &&
    !isAmong(fact.subject, subject?.noise?.edited ?? []) &&
    !calls.some(({ kind, touches }) => kind === 'read' && isAmong(fact.subject, touches)) &&
    calls.some((call) => call.kind === 'write' && !isWrittenBy(fact, call))
  );
}

const holdsTime = ([, found]: LinePair, path: string): boolean => hasTime(found?.fact.fields.get(path)?.join() ?? '');

/** An old row keeps a time which the whole request does not leave. */
const keepsTime = (pair: LinePair): boolean =>
  isStored(pair) && pair[1]?.fact.kind !== 'added' && pathsIn(pair).some((path) => holdsTime(pair, path));

function hasWrongNumber(pair: LinePair): boolean {
  const isNumber = (path: string): boolean =>
    pair.some((line) => line?.fact.fields.has(path + STEP)) && !isNamedNote(path) && !isIdColumn(path);
  return pathsIn(pair).some((path) => isNamedAmount(path) || (isNumber(path) && !holdsTime(pair, path)));
}
