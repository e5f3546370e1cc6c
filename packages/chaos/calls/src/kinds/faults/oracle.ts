import { traitsOf } from '@qflow/protocols';
import { compared, type HalfDone, minorIn, minorViolation, type Violation, withEffect } from '../../cases/violation.ts';
import {
  isRead,
  isStored,
  linesIn,
  type Mismatch,
  pairsIn,
  pathsThatDiffer,
  storedIn,
} from '../../instruments/effects/compare.ts';
import { ONCE, STEP } from '../../instruments/effects/facts.ts';
import { allPairsIn, type Graded, type Grader, isQueried } from '../../instruments/effects/grader.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isNamedNotice, isNamedPayment } from '../../instruments/effects/names.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { isError } from '../../instruments/effects/status.ts';
import { type Call, hasData, isSame } from '../../instruments/trace/call.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';

// Judges the stored state after one call of a request has failed. The rule is all or nothing.
//
// A checkout inserts an order, and then lowers the stock. Two runs without a fault are the references: `whole` has both changes, and
// `none` has neither. If the case fails the second statement and the request still responds with 201, the state must equal `whole`.
// If the request responds with 500, it may equal either. An order beside an unchanged stock equals neither, and is `half-done`.

/** The request without a fault. */
export interface FaultFreeRuns {
  readonly whole: readonly Line[];
  /** The reads of an item that the request was not sent for. */
  readonly none: readonly Line[];
  /** After the request and its repeat. */
  readonly twice: readonly Line[];
  readonly calls: readonly Call[];
  readonly grader: Grader;
}

export const WITHOUT_REQUEST = 'without the request';

const isGrave = ({ rule }: Violation): boolean => rule !== 'repeated-message';
const sends = ({ protocol }: Call): boolean => traitsOf(protocol).effect === 'sends';

/** An acknowledged request has its whole effect, once. */
export function judgeAcknowledged(found: readonly Line[], expected: FaultFreeRuns): readonly Violation[] {
  const differences = expected.grader.grade(expected.whole, found);
  return withEffect({ after: 'success', differences }, judgeWhole(found, expected, differences));
}

function judgeWhole(found: readonly Line[], expected: FaultFreeRuns, mismatch: Graded): readonly Violation[] {
  const { none, grader } = expected;
  const violations = [...judgeService(mismatch, expected), ...judgeRepeats(mismatch, grader)];
  if (violations.some(isGrave)) return violations;
  if (mismatch.missing.length === 0 && violations.length > 0) return violations;
  if (mismatch.missing.length === 0 && !mismatch.extra.some((line) => grader.isInsistedOn(line)))
    return [...(mismatch.extra.length > 0 ? [minorViolation('error-path', mismatch)] : []), ...minorIn(mismatch)];
  const missing = storedIn(mismatch.missing);
  if (missing.length === 0 && mismatch.missing.length > 0 && storedIn(grader.grade(none, found).extra).length > 0)
    return [{ rule: 'stale-read', after: 'success', ...compared(mismatch) }];
  return [{ rule: isLeftToJob(missing, expected) ? 'lost-job' : 'incomplete', ...compared(mismatch) }];
}

/**
 * Any other request has all of its effect or none.
 * @param trace the calls that it has made under the fault
 */
export function judgeUnacknowledged(
  found: readonly Line[],
  expected: FaultFreeRuns,
  trace: readonly Call[],
): readonly Violation[] {
  const { whole, none, grader } = expected;
  const left = grader.grade(none, found);
  const differences = grader.grade(whole, found);
  if (allPairsIn(differences).length === 0 || lacksOnlyJobsAfterCommit(differences, expected.calls, trace)) return [];
  // Excused rows count, or the chosen reads would decide whether it has stopped halfway.
  const isHalfway = allPairsIn(differences).some((pair) => isStored(pair) && pair[0] !== undefined);
  const effect = { after: 'failure', differences, ...(isHalfway && { left }) } as const;
  if (linesIn(left).length === 0) return withEffect({ ...effect, left }, minorIn(left, WITHOUT_REQUEST));
  if (differences.missing.length === 0) return withEffect(effect, judgeWhole(found, expected, differences));
  return withEffect(effect, judgePart(found, expected, trace, left, differences));
}

/**
 * The request has failed between its last commit and the jobs that it queues afterwards, which the tests only count. That is the
 * order which `early-job` asks for, and the client knows of the failure. `compare` still makes such a job count.
 */
function lacksOnlyJobsAfterCommit(differences: Graded, calls: readonly Call[], trace: readonly Call[]): boolean {
  const last = calls.findLast(hasData);
  const hasCommitted = last !== undefined && trace.some((call) => call.isDurable && isSame(call, last));
  const isMissingJob = ({ pair: [expected, found], excuse }: Graded['minor'][number]): boolean =>
    excuse === 'replaced' && found === undefined && expected!.fact.subject.startsWith('job ');
  return hasCommitted && linesIn(differences).length === 0 && differences.minor.every(isMissingJob);
}

function judgePart(
  found: readonly Line[],
  expected: FaultFreeRuns,
  trace: readonly Call[],
  left: Graded,
  mismatch: Graded,
): readonly Violation[] {
  const { calls, grader } = expected;
  const repeats = judgeRepeats(mismatch, grader).filter(isGrave);
  const outage = judgeService(mismatch, expected);
  const stays = storedIn(left.extra);
  const missing = storedIn(mismatch.missing);
  // A half-done change explains a read that fails.
  const violations = [...(stays.length > 0 && missing.length > 0 ? [] : outage), ...repeats];
  if (violations.length > 0) return violations;

  const progress = progressOf(calls, trace);
  if (
    stays.length === 0 &&
    !calls.some(isTurn) &&
    missing.length > 0 &&
    progress.undone.some(({ protocol }) => traitsOf(protocol).hasTransactions)
  )
    return [{ rule: 'stale-read', after: 'failure', ...compared(left, WITHOUT_REQUEST) }];
  if (
    linesIn(left).every(
      (line) => line.fact.kind === 'added' && isQueried(line.fact, found) && !grader.isInsistedOn(line),
    )
  )
    return [minorViolation('unseen-by-reads', left, WITHOUT_REQUEST)];
  const isTorn = isTornInOneStore(progress, stays, mismatch) || isTornInTurns(calls, trace);
  return [
    {
      rule: isTorn || outage.length > 0 ? 'half-done' : 'half-done-across-systems',
      left: left.extra,
      isLeftToJob: isLeftToJob(missing, expected) && !isTorn,
      payment: unmatchedPayment(found, stays, missing, progress),
      ...compared(mismatch),
    },
  ];
}

/** The durable calls of a failed request itself. `unusual`: those of its error path. */
type Progress = Readonly<Record<'usual' | 'undone' | 'unusual', readonly Call[]> & { callsOut: boolean }>;

function progressOf(calls: readonly Call[], trace: readonly Call[]): Progress {
  const isOwn = ({ isDurable, isOfJob }: Call): boolean => isDurable && !isOfJob;
  const usual = calls.filter(isOwn);
  return {
    usual,
    callsOut: calls
      .slice(calls.findIndex(isOwn) + 1, calls.findLastIndex(isOwn))
      .some((call) => isTurn(call) || (isOwn(call) && sends(call))),
    undone: usual.filter((call) => !trace.some((one) => one.isDurable && isSame(one, call))),
    unusual: trace.filter((one) => isOwn(one) && !calls.some((call) => isSame(one, call))),
  };
}

/** A charge that stays while no row tells of it, or one that an error path has refunded although all its rows stay. */
function unmatchedPayment(
  found: readonly Line[],
  stays: readonly Line[],
  missing: readonly Line[],
  { unusual }: Progress,
): HalfDone['payment'] {
  const isPayment = ({ fact }: Line): boolean => isSent(fact) && isNamedPayment(fact);
  const hasRows = (lines: readonly Line[]): boolean => lines.some(({ fact }) => !isSent(fact));
  const charge = stays.find(isPayment);
  if (charge && !hasRows(stays) && hasRows(missing) && unusual.length === 0) return { call: charge.fact.subject };
  const { subject, undoneBy } = found.find((line) => isPayment(line) && line.fact.undoneBy)?.fact ?? {};
  const isRecorded = hasRows(stays) && !hasRows(missing) && unusual.every(sends);
  return undoneBy !== undefined && isRecorded ? { call: subject!, undoneBy } : undefined;
}

/**
 * Two commits to one store could have been one, whatever lies between them. Two things show a design of several steps instead:
 * a write that takes the request back, and a row that says "pending" while another service is called.
 */
function isTornInOneStore(
  { usual, undone, unusual, callsOut }: Progress,
  stays: readonly Line[],
  mismatch: Mismatch,
): boolean {
  const missing = storedIn(mismatch.missing);
  if (callsOut && pairsIn(mismatch).some(isInterim)) return false;
  return undone.some((call) => {
    const isToStore = ({ dependency }: Call): boolean => dependency === call.dependency;
    const tables = usual.filter(isToStore).flatMap(({ writes }) => writes);
    const isTakenBack = unusual.some((one) => isToStore(one) && one.writes.some((table) => tables.includes(table)));
    if (sends(call) || isTakenBack) return false;
    // Where the store is not read, the calls alone tell.
    if (stays.length + missing.length === 0)
      return !callsOut && call === undone[0] && usual.slice(0, usual.indexOf(call)).some(isToStore);
    return (
      stays.some(({ fact }) => fact.store?.service === call.dependency) &&
      missing.some(({ fact }) => isWrittenBy(fact, call))
    );
  });
}

/** Only one store can hold the half that the reads show. A turn after the broken one may have marked the request as failed. */
function isTornInTurns(calls: readonly Call[], trace: readonly Call[]): boolean {
  const writes = calls.filter((call) => call.isDurable || isTurn(call));
  const turns = trace.filter(isTurn);
  const brokenAt = turns.findIndex(({ outcome }) => outcome === 'broken');
  return (
    writes.every((call) => isTurn(call) && call.dependency === writes[0]!.dependency) &&
    brokenAt > 0 &&
    turns.slice(brokenAt).every(({ outcome }) => outcome === 'broken')
  );
}

/** A stored value that the finished request does not leave. */
const isInterim = ([expected, found]: ReturnType<typeof pairsIn>[number]): boolean =>
  found !== undefined && !isRead(found) && pathsThatDiffer(expected, found).some((path) => found.fields.has(path));

const isLeftToJob = (missing: readonly Line[], { calls }: FaultFreeRuns): boolean =>
  missing.length > 0 && missing.every(({ fact }) => calls.some((call) => call.isOfJob && isWrittenBy(fact, call)));

function judgeService({ extra }: Mismatch, { none }: FaultFreeRuns): readonly Violation[] {
  const broken = extra.find((line) => isError(line.fact.status) && !none.some(({ text }) => text === line.text));
  return broken === undefined
    ? []
    : [{ rule: 'no-recovery', subject: 'the read', sender: 'read', status: broken.fact.status!.code }];
}

/** One row more, a counter that has moved further, or a greater count of `once`. */
export function judgeRepeats(mismatch: Mismatch, { isMessage }: Grader): readonly Violation[] {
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
  return [{ rule: repeats.every(isMessage) ? 'repeated-message' : 'doubled', repeats, ...compared(mismatch) }];
}

/** Whether every row is there, and new rows and reads differ only in their numbers. */
export function isRenumbered(mismatch: Mismatch): boolean {
  const shapeOf = ({ text }: Line): string => text.replace(/\d+/g, '#');
  const isAlike = (expected: Line, found: Line): boolean =>
    shapeOf(expected) === shapeOf(found) &&
    (isRead(found) ? found.fact.status?.code === expected.fact.status?.code : found.fact.kind === 'added');
  return (
    storedIn(mismatch.extra).length > 0 &&
    pairsIn(mismatch).every(([expected, found]) => expected && found && isAlike(expected, found))
  );
}

/** A request whose data is whole may spare its client the failure of a mail. A job or a broker exists so that none gets lost. */
export function withBestEffort(violation: Violation, { whole, grader }: FaultFreeRuns): Violation {
  const isNotice = (line: Line): boolean =>
    grader.isMessage(line) && isNamedNotice(line.fact) && !traitsOf(line.fact.store!.protocol).isBroker;
  if (
    violation.rule !== 'incomplete' ||
    violation.mismatch.extra.length > 0 ||
    !violation.mismatch.missing.every(isNotice)
  )
    return violation;
  return storedIn(whole).every(isNotice) ? violation : { ...violation, rule: 'lost-message' };
}
