import type { Violation } from '../../cases/violation.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Judging } from '../judging.ts';
import { type Comparison, comparisonOf, isAccepted, isSerial } from '../oracles/nearest-order.ts';
import type { Expected, MidJob } from '../record.ts';
import { amountsOfCall } from './amounts.ts';
import { isSoundMix } from './mid-job.ts';

// Signs that a race differs from the serial orders only because a job is no part of its request.

const isUnpaused = ({ unpausedJobs = [] }: Expected, { fact }: Line): boolean =>
  unpausedJobs.some((call) => isWrittenBy(fact, call));

/** The comparison of the race, if this violation is about the state that differs in it. */
function comparisonBehind(violation: Violation, record: Judging<'race'>): Comparison | undefined {
  const comparison = comparisonOf(record);
  return violation.mismatch === comparison.mismatch && comparison.differing.length > 0 ? comparison : undefined;
}

/** A request has run before or in the middle of the other's job. That order is sound, although no serial run has it. */
export function hasOvertakenJob(violation: Violation, record: Judging<'race'>): boolean {
  const comparison = comparisonBehind(violation, record);
  if (comparison === undefined) return false;
  const { expected, possible, differing } = comparison;
  const hasOneOrder = expected.endings.every(({ order }) => order[0] === 0);
  const isBeforeJob = possible.length === 0 && hasOneOrder && differing.some((line) => isUnpaused(expected, line));
  const isInJob = record.midJob !== undefined && mixesOrders(comparison, record.midJob);
  return isInJob || isBeforeJob || hasDroppedResult(comparison);
}

/** Only a job writes the rows that differ, and no run without a race could put that job off. */
export function isOfUnpausedJob(violation: Violation, record: Judging<'race'>): boolean {
  const stored = storedIn(comparisonBehind(violation, record)?.differing ?? []);
  return (
    violation.rule !== 'both-accepted' && stored.length > 0 && stored.every((line) => isUnpaused(record.expected, line))
  );
}

function mixesOrders({ race, expected, grader, mismatch, differing }: Comparison, midJob: MidJob): boolean {
  if (storedIn(differing).length === 0) return false;
  // An acknowledged request that has left no trace is lost.
  const losesRequest = expected.endings.some(
    ({ order, lines }) =>
      order.length === 1 && isAccepted(race, order[0] === 0 ? 1 : 0) && grader.matches(lines, race.lines),
  );
  const serial = expected.endings.filter(isSerial).map(({ lines }) => lines);
  return !losesRequest && isSoundMix(mismatch, race.lines, midJob, serial);
}

/**
 * A job may call another service, find its row changed, and drop the result. The stores are then those of one order, and the calls
 * those of another. A call with an amount whose record is dropped is lost.
 */
function hasDroppedResult({ race: { lines, calls = [] }, possible, grader }: Comparison): boolean {
  const all = [lines, ...possible.map((ending) => ending.lines)].flat();
  const isCallOfJob = (line: Line): boolean =>
    isSent(line.fact) &&
    calls.some((call) => call.isOfJob && isWrittenBy(line.fact, call)) &&
    !grader.isInsistedOn(line) &&
    (grader.isMessage(line) || amountsOfCall(line, all).length === 0);
  return [isCallOfJob, (line: Line) => !isCallOfJob(line)].every((isPart) =>
    possible.some((ending) => grader.matches(ending.lines.filter(isPart), lines.filter(isPart))),
  );
}
