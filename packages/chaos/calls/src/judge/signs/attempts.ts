import { traitsOf } from '@qflow/protocols';
import type { Violation } from '../../cases/violation.ts';
import { isNumber } from '../../instruments/effects/amounts.ts';
import { factOf, type LinePair, pathsIn, storedIn } from '../../instruments/effects/compare.ts';
import { STEP } from '../../instruments/effects/facts.ts';
import { labelsIn } from '../../instruments/effects/fields.ts';
import { hasTime } from '../../instruments/effects/generated.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { type Call, isAmong, isOneOf } from '../../instruments/trace/call.ts';
import { verbOf } from '../../instruments/trace/statement.ts';
import { type Difference, shareTable } from '../grader.ts';
import type { Judging } from '../judging.ts';
import { amountsIn } from './amounts.ts';

// Signs that a difference only tells how often the work was tried, and is no part of that work.

/**
 * Whether a change of a refused request only logs the attempt: a time, or a new row with a time that nothing reads or refers to.
 * Any other leftover of a refusal, such as a payout or a taken seat, is damage, and does not excuse the same leftover after a fault.
 * @param whole the effect of the accepted request, with its `calls`
 */
export function logsAttempt(pair: LinePair, whole: readonly Line[], calls: readonly Call[]): boolean {
  const fact = factOf(pair);
  const isTime = (path: string): boolean => hasTime(pair[1]?.fact.fields.get(path)?.join() ?? '');
  if (fact.kind !== 'added' || pair[0] !== undefined) return fact.kind !== 'removed' && pathsIn(pair).every(isTime);

  const isReferredTo = whole.some(
    (line) => line.fact.subject !== fact.subject && [...line.fact.fields.values()].join().includes(`|${fact.subject}`),
  );
  const isQueried = calls.some(({ kind, touches }) => kind === 'read' && isAmong(fact.subject, touches));
  return !isReferredTo && !isQueried && [...fact.fields.keys()].some(isTime) && amountsIn(fact).length === 0;
}

/** Whether refused requests log their attempt in the same way, or most endpoints count theirs in these columns. */
export function isAlsoOfRefusal({ pair, fact, paths, after, ofRefusal = [] }: Difference): boolean {
  const counts = pair.flatMap((line) => line?.counts ?? []);
  const stamps = pair.flatMap((line) => line?.stamps ?? []);
  if (after === 'fault' && paths.some((path) => counts.includes(path)))
    return paths.every((path) => counts.includes(path) || stamps.includes(path));
  const own = ofRefusal.filter((one) => shareTable(factOf(one), fact));
  if (own.length === 0 || isSent(fact)) return false;
  const changed = own.flatMap(pathsIn);
  // A row with the request's value is its data, even if a refusal leaves one too.
  if (fact.kind === 'added') return labelsIn([...fact.fields.values()].join()).length === 0;
  return paths.length > 0 && paths.every((path) => changed.includes(path));
}

const isUnset = (text = ''): boolean => ['', 'null', '""'].includes(text);
const countIn = (text = '0'): number => Number(text.replace(STEP, '').replace('null', '0'));
const withoutDigits = (text = ''): string => text.replace(/[\da-f]*\d[\da-f]*/g, '#');

/**
 * Whether a row differs only in what a worker notes about its tries.
 *
 * After a fault, the row of a job is done as always. But its count is 2 in place of 1, and a column that is otherwise empty has
 * the message of the error. A doubled purchase of one seat has such a count too. So the row must have that message, or it must be
 * one that the request has added for its job. A read may show the same about a job whose work the stores show.
 */
export function notesTries({ pair: [expected, found], fact, paths, after, outcomes, calls = [] }: Difference): boolean {
  if (after !== 'fault' || found === undefined || isSent(fact)) return false;
  if (expected === undefined && fact.kind !== 'changed') return false;
  const textsOf = (path: string) => [expected?.fields.get(path), found.fields.get(path)] as const;
  function isMessage(path: string): boolean {
    const [usual, now = ''] = textsOf(path);
    return isUnset(usual) && /\p{L}[:,]? \p{L}/u.test(now) && !hasTime(found!.fact.fields.get(path)?.join() ?? '');
  }
  function isOfTry(path: string): boolean {
    const [usual, now] = textsOf(path);
    const isCount = [0, 1].includes(countIn(usual)) && Number.isInteger(countIn(now)) && countIn(now) > countIn(usual);
    const isTime = hasTime(found!.fact.fields.get(path)?.join() ?? '');
    const isOtherWorker =
      !isUnset(usual) && !isNumber(usual?.replace(STEP, '')) && withoutDigits(usual) === withoutDigits(now);
    return isCount || isTime || isOtherWorker || isMessage(path);
  }
  const jobs = calls.filter(({ isOfJob, isDurable }) => isOfJob && isDurable);
  const isOfJob =
    fact.kind === 'read'
      ? storedIn(outcomes.flat()).some((line) => jobs.some((call) => isWrittenBy(line.fact, call)))
      : fact.kind === 'added' && jobs.some((call) => isWrittenBy(fact, call));
  return (isOfJob || paths.some(isMessage)) && paths.every(isOfTry);
}

/**
 * Whether a second delivery has only added a row about itself. The receiver must have recognized the repeat, and left out a write of
 * the first delivery. The row must have no amount, refer to no other row, and lie in a table that the receiver never reads.
 */
export function logsOnlyDelivery({ mismatch }: Violation, { calls, trace, declared }: Judging<'redelivery'>): boolean {
  const isAboutDelivery = (line: Line): boolean => {
    const { kind, store, subject, keys = [] } = line.fact;
    const isRead = calls.some((call) => call.kind === 'read' && isAmong(subject, call.touches));
    const isPlainRow =
      kind === 'added' && store !== undefined && traitsOf(store.protocol).hasTransactions && keys.length <= 1;
    return isPlainRow && !isRead && amountsIn(line.fact).length === 0 && !declared.isInsistedOn(line);
  };
  const hasEffect = (call: Call): boolean => call.kind === 'write' && verbOf(call) !== undefined;
  const hasSkippedWork = calls.filter(hasEffect).some((call) => !isOneOf(call, trace.filter(hasEffect)));
  return (
    mismatch?.missing.length === 0 &&
    mismatch.extra.length > 0 &&
    mismatch.extra.every(isAboutDelivery) &&
    hasSkippedWork
  );
}
