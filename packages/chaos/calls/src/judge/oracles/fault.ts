import { traitsOf } from '@qflow/protocols';
import { allPairsIn, compared, type Graded, type Violation, withEffect } from '../../cases/violation.ts';
import {
  compare,
  isStored,
  linesIn,
  type Mismatch,
  pairsIn,
  pathsThatDiffer,
  storedIn,
} from '../../instruments/effects/compare.ts';
import { ONCE, STEP } from '../../instruments/effects/facts.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import { blamesCaller, isError } from '../../instruments/effects/status.ts';
import { type Call, hasData, isSame } from '../../instruments/trace/call.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';
import type { Grader, GraderFor } from '../grader.ts';
import type { Judging } from '../judging.ts';
import { minorIn } from '../notes.ts';
import type { FaultFreeRuns } from '../record.ts';
import { logsAttempt } from '../signs/attempts.ts';
import { judgeJobState, leftByFailedJob } from '../signs/job-states.ts';
import { unmatchedPayment } from '../signs/payment.ts';
import { isTornInOneStore, isTornInTurns, progressOf } from '../signs/torn.ts';

// Judges the stored state after one call of a request has failed. The rule is all or nothing.
//
// A checkout inserts an order, and then lowers the stock. Two runs without a fault are the references: `whole` has both changes, and
// `none` has neither. If the case fails the second statement and the request still responds with 201, the state must equal `whole`.
// If the request responds with 500, it may equal either. An order beside an unchanged stock equals neither, and is `half-done`.

export const WITHOUT_REQUEST = 'without the request';

type WithRuns = { readonly runs: FaultFreeRuns; readonly graderFor: GraderFor };
type Expected = FaultFreeRuns & { readonly grader: Grader };

export function graderOfRuns({ runs: { whole, none, twice, calls, isRepeatRefused }, graderFor }: WithRuns): Grader {
  const leftovers = isRepeatRefused ? pairsIn(compare(whole, twice)) : [];
  const ofRefusal = leftovers.filter((pair) => logsAttempt(pair, whole, calls));
  return graderFor({ after: 'fault', outcomes: [whole, none], ofRefusal, calls });
}

export const withGrader = (record: WithRuns): Expected => ({ ...record.runs, grader: graderOfRuns(record) });

export const lacksWork = (violation: Violation): violation is Violation<'incomplete' | 'lost-job'> =>
  (violation.rule === 'incomplete' || violation.rule === 'lost-job') && violation.mismatch.missing.length > 0;

/** A job that has not done its work is sound if its read says so, and it has left nothing. */
export function judgeSuccess(record: Judging<'success'>): readonly Violation[] {
  const { found, job, mayLackWrite } = record;
  const state = job && judgeJobState(job.shown, job.states);
  return judgeAcknowledged(found, withGrader(record)).flatMap((violation) => {
    if (!lacksWork(violation)) return violation;
    if ((mayLackWrite && violation.rule === 'incomplete') || leftByFailedJob(violation, record)?.length === 0)
      return [];
    const isStuck = violation.rule === 'lost-job' && typeof state === 'object' && state.length > 0;
    return isStuck ? { ...violation, stuckAt: state } : violation;
  });
}

/** An acknowledged request has its whole effect, once. */
export function judgeAcknowledged(found: readonly Line[], expected: Expected): readonly Violation[] {
  const differences = expected.grader.grade(expected.whole, found);
  return withEffect({ after: 'success', differences }, judgeWhole(found, expected, differences));
}

function judgeWhole(found: readonly Line[], expected: Expected, mismatch: Graded): readonly Violation[] {
  const { none, grader } = expected;
  const violations = [...judgeService(mismatch, expected), ...gravelyRepeated(mismatch, grader)];
  if (violations.length > 0) return violations;
  const incomplete = { rule: 'incomplete', ...compared(mismatch) } as const;
  if (mismatch.missing.length === 0) return [...(mismatch.extra.length > 0 ? [incomplete] : []), ...minorIn(mismatch)];
  const missing = storedIn(mismatch.missing);
  if (missing.length === 0 && storedIn(grader.grade(none, found).extra).length > 0)
    return [{ rule: 'stale-read', after: 'success', ...compared(mismatch) }];
  return [isLeftToJob(missing, expected) ? { ...incomplete, rule: 'lost-job' } : incomplete];
}

/** A fault of a store is not the fault of the caller. */
export const judgeStatus = ({ reply }: Judging<'status'>): readonly Violation[] =>
  blamesCaller(reply)
    ? [{ rule: 'misleading-response', subject: String(reply.code), sender: 'request', status: reply.code }]
    : [];

/** Any other request has all of its effect or none, and a refused one has none. */
export function judgeFailure(record: Judging<'failure'>): readonly Violation[] {
  const { found, trace, reply } = record;
  const expected = withGrader(record);
  const { whole, none, grader } = expected;
  const left = grader.grade(none, found);
  const differences = grader.grade(whole, found);
  if (reply?.outcome === 'refused' && linesIn(left).length > 0 && linesIn(differences).length === 0)
    return [{ rule: 'refused-but-done', status: reply.code, ...compared(left, WITHOUT_REQUEST) }];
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
  expected: Expected,
  trace: readonly Call[],
  left: Graded,
  mismatch: Graded,
): readonly Violation[] {
  const { calls, grader } = expected;
  const repeats = gravelyRepeated(mismatch, grader);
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
  const isTorn = isTornInOneStore(progress, stays, mismatch) || isTornInTurns(calls, trace);
  return [
    {
      rule: 'half-done',
      spansSystems: !isTorn && outage.length === 0,
      left: left.extra,
      isLeftToJob: isLeftToJob(missing, expected) && !isTorn,
      payment: unmatchedPayment({ found, stays, mismatch, unusual: progress.unusual }, grader),
      ...compared(mismatch),
    },
  ];
}

export const isLeftToJob = (missing: readonly Line[], { calls }: FaultFreeRuns): boolean =>
  missing.length > 0 && missing.every(({ fact }) => calls.some((call) => call.isOfJob && isWrittenBy(fact, call)));

function judgeService({ extra }: Mismatch, { none }: FaultFreeRuns): readonly Violation[] {
  const broken = extra.find((line) => isError(line.fact.status) && !none.some(({ text }) => text === line.text));
  return broken === undefined
    ? []
    : [{ rule: 'no-recovery', subject: 'the read', sender: 'read', status: broken.fact.status!.code }];
}

/** One row more, a counter that has moved further, or a greater count of `once`. */
export function repeatsIn(mismatch: Mismatch): readonly Line[] {
  const sizeOf = (line: Line, path: string): number => {
    const text = line.fields.get(path) ?? '';
    return text.startsWith(STEP) || path === ONCE ? Number(text.replace(STEP, '')) : Number.NaN;
  };
  return pairsIn(mismatch).flatMap(([expected, found]) => {
    if (found === undefined) return [];
    if (expected === undefined) return found.fact.kind === 'added' ? found : [];
    return pathsThatDiffer(expected, found).some((path) => sizeOf(found, path) / sizeOf(expected, path) > 1)
      ? found
      : [];
  });
}

export function judgeRepeats(mismatch: Mismatch): readonly Violation[] {
  const repeats = repeatsIn(mismatch);
  return repeats.length === 0 ? [] : [{ rule: 'doubled', repeats, ...compared(mismatch) }];
}

/** A repeated message must not hide the work that is missing beside it. */
const gravelyRepeated = (mismatch: Mismatch, { isMessage }: Grader): readonly Violation[] =>
  mismatch.missing.length > 0 && repeatsIn(mismatch).every(isMessage) ? [] : judgeRepeats(mismatch);
