import { type Alarm, compared } from '../cases/alarm.ts';
import {
  areEqual,
  compare,
  isRead,
  type Mismatch,
  pairsIn,
  pathsThatDiffer,
  statusOf,
  storedIn,
} from '../effects/compare.ts';
import { STEP } from '../effects/facts.ts';
import type { Line } from '../effects/masks.ts';
import { isMessage, isWrittenBy } from '../effects/relevance.ts';
import { ONCE } from '../harness/execution.ts';
import { isServerError } from '../harness/requester.ts';
import { isSame, type Point } from '../trace/point.ts';

/** The request without a fault. */
export interface Expected {
  readonly whole: readonly Line[];
  /** The reads of an item that the request was not sent for. */
  readonly none: readonly Line[];
  /** After the request and its repeat. */
  readonly twice: readonly Line[];
  readonly calls: readonly Point[];
}

/** A table that the plain request does not write holds notes about the error, or the work of a timer. */
export const within = ({ whole }: Expected, found: readonly Line[]): readonly Line[] =>
  found.filter((line) => isRead(line) || whole.some(({ fact }) => fact.subject === line.fact.subject));

/** An acknowledged request has its whole effect, once. */
export function judgeAcknowledged(found: readonly Line[], expected: Expected): readonly Alarm[] {
  const mismatch = compare(expected.whole, found);
  const alarms = [...judgeService(mismatch, expected), ...judgeRepeats(mismatch)];
  if (mismatch.missing.length === 0 || alarms.some(({ rule }) => rule !== 'repeated-message')) return alarms;
  const missing = storedIn(mismatch.missing);
  if (missing.length === 0 && storedIn(found).length > 0)
    return [{ rule: 'stale-read', after: 'success', ...compared(mismatch) }];
  return [{ rule: isLeftToJob(missing, expected) ? 'lost-job' : 'incomplete', ...compared(mismatch) }];
}

/**
 * Any other request has all of its effect or none.
 * @param trace the calls that it has made under the fault
 */
export function judgeUnacknowledged(
  found: readonly Line[],
  expected: Expected,
  trace: readonly Point[],
): readonly Alarm[] {
  const { whole, none, calls } = expected;
  if (areEqual(none, found) || isOnlyPrepared(found, expected)) return [];
  const mismatch = compare(whole, found);
  const outage = judgeService(mismatch, expected);
  // A half-done change explains a read that fails.
  const isPartial = storedIn(found).length > 0 && storedIn(mismatch.missing).length > 0;
  const alarms = [...(isPartial ? [] : outage), ...judgeRepeats(mismatch)];
  if (mismatch.missing.length === 0 || alarms.some(({ rule }) => rule !== 'repeated-message')) return alarms;

  const durable = calls.filter(({ isDurable, isOfJob }) => isDurable && !isOfJob);
  const isDone = (call: Point): boolean => trace.some((one) => one.isDurable && isSame(one, call));
  const undone = durable.filter((call) => !isDone(call));
  const missing = storedIn(mismatch.missing);
  const isVisible = storedIn(whole).length > 0;
  if (
    isVisible &&
    storedIn(found).length === 0 &&
    undone.some(({ protocol }) => protocol === 'postgres' || protocol === 'mysql')
  ) {
    return [{ rule: 'stale-read', after: 'failure', ...compared(compare(none, found), 'without the request') }];
  }

  // Two commits in a row to one store could have been one. A call to another service between commits, or a write that takes the
  // request back, shows a design of several steps.
  const [next] = undone;
  const last = next && durable[durable.indexOf(next) - 1];
  const hasSteps = durable.slice(1, -1).some(({ protocol }) => protocol === 'http');
  const isTakenBack = trace.some(
    (one) =>
      one.isDurable && !one.isOfJob && one.dependency === next?.dependency && !calls.some((call) => isSame(one, call)),
  );
  const isInOneStore = last?.dependency === next?.dependency && next !== undefined && next.protocol !== 'http';
  const isOfStore = ({ fact }: Line): boolean => fact.store?.service === next?.dependency;
  const isSplit =
    found.some(isOfStore) &&
    missing.some((line) => isOfStore(line) && undone.some((call) => isWrittenBy(line.fact, call)));
  const isTorn = isInOneStore && !hasSteps && !isTakenBack && (isSplit || !isVisible);
  return [
    {
      rule: isTorn || outage.length > 0 ? 'half-done' : 'half-done-across-systems',
      left: compare(none, found).extra,
      isLeftToJob: isLeftToJob(missing, expected) && !isTorn,
      ...compared(mismatch),
    },
  ];
}

/**
 * The request has only made the rows of a get-or-create: no read shows them, and a repeat uses them again while it adds every other
 * row anew.
 */
function isOnlyPrepared(found: readonly Line[], { whole, none, twice }: Expected): boolean {
  const countIn = (lines: readonly Line[], { name }: Line): number => lines.filter((line) => line.name === name).length;
  const isReused = (line: Line): boolean => line.fact.kind === 'added' && countIn(twice, line) === countIn(whole, line);
  const { missing, extra } = compare(storedIn(whole), storedIn(found));
  const isRestRepeated = missing.length > 0 && missing.every((line) => countIn(twice, line) > countIn(whole, line));
  return (
    isRestRepeated && extra.length === 0 && storedIn(found).every(isReused) && areEqual(none, found.filter(isRead))
  );
}

const isLeftToJob = (missing: readonly Line[], { calls }: Expected): boolean =>
  missing.length > 0 && missing.every(({ fact }) => calls.some((call) => call.isOfJob && isWrittenBy(fact, call)));

function judgeService({ extra }: Mismatch, { none }: Expected): readonly Alarm[] {
  const broken = extra.find(
    (line) => isRead(line) && isServerError({ status: statusOf(line) }) && !none.some(({ text }) => text === line.text),
  );
  if (broken === undefined) return [];
  return [
    {
      rule: 'no-recovery',
      subject: 'the read',
      sender: 'read',
      status: statusOf(broken),
    },
  ];
}

/** One row more, a counter that has moved further, or a greater count of `once`. */
export function judgeRepeats(mismatch: Mismatch): readonly Alarm[] {
  const sizeOf = (line: Line, path: string): number => {
    const text = line.fields.get(path) ?? '';
    return text.startsWith(STEP) || path === ONCE ? Number(text.replace(STEP, '')) : Number.NaN;
  };
  const repeats = pairsIn(mismatch).flatMap(([expected, found]) => {
    if (found === undefined) return [];
    if (expected === undefined) return found.fact.kind === 'added' ? found : [];
    return pathsThatDiffer(expected, found).some((path) => sizeOf(found, path) / sizeOf(expected, path) > 1)
      ? found
      : [];
  });
  if (repeats.length === 0) return [];
  return [
    {
      rule: repeats.every(({ fact }) => isMessage(fact)) ? 'repeated-message' : 'doubled',
      repeats,
      ...compared(mismatch),
    },
  ];
}
