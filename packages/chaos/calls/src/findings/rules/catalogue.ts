import type { RuleName, Violation } from '../../cases/violation.ts';
import { blockedRetry } from './blocked-retry.ts';
import { bothAccepted } from './both-accepted.ts';
import { bothWon } from './both-won.ts';
import { brokenStart } from './broken-start.ts';
import { crash } from './crash.ts';
import { deletedTwice } from './deleted-twice.ts';
import { doubled } from './doubled.ts';
import { earlyJob } from './early-job.ts';
import { endlessKey } from './endless-key.ts';
import { errorInRace } from './error-in-race.ts';
import { eventOrder } from './event-order.ts';
import { failedFirstUse } from './failed-first-use.ts';
import { failedJob } from './failed-job.ts';
import { foreignRead } from './foreign-read.ts';
import { gaveUp } from './gave-up.ts';
import { halfDone } from './half-done.ts';
import { halfDoneAcrossSystems } from './half-done-across-systems.ts';
import { hang } from './hang.ts';
import { heldLock } from './held-lock.ts';
import { incomplete } from './incomplete.ts';
import { invariant } from './invariant.ts';
import { lateJob } from './late-job.ts';
import { lostFiles } from './lost-files.ts';
import { lostJob } from './lost-job.ts';
import { lostMessage } from './lost-message.ts';
import { minorDifference } from './minor-difference.ts';
import { misleadingResponse } from './misleading-response.ts';
import { mixedRead } from './mixed-read.ts';
import { noRecovery } from './no-recovery.ts';
import { noSerialOrder } from './no-serial-order.ts';
import { openTransaction } from './open-transaction.ts';
import { overlappingJobs } from './overlapping-jobs.ts';
import { pausedTimer } from './paused-timer.ts';
import { poolDeadlock } from './pool-deadlock.ts';
import { possibleRedelivery } from './possible-redelivery.ts';
import { racingStarts } from './racing-starts.ts';
import { redelivery } from './redelivery.ts';
import { refusedButDone } from './refused-but-done.ts';
import { repairedByCommand } from './repaired-by-command.ts';
import { repeatedMessage } from './repeated-message.ts';
import { repeatedRun } from './repeated-run.ts';
import { responseInRace } from './response-in-race.ts';
import type { Rule } from './rule.ts';
import { singleUseCommand } from './single-use-command.ts';
import { staleRead } from './stale-read.ts';
import { staleReplica } from './stale-replica.ts';
import { stalledWork } from './stalled-work.ts';
import { stuckRetry } from './stuck-retry.ts';
import { stuckTimer } from './stuck-timer.ts';
import { tornRead } from './torn-read.ts';
import { unrepeated } from './unrepeated.ts';
import { unsortedLocks } from './unsorted-locks.ts';
import { unsortedStatement } from './unsorted-statement.ts';
import { vanishingItem } from './vanishing-item.ts';
import { wrongRead } from './wrong-read.ts';

/** The ways in which a case can go wrong. */
export const rules: { readonly [Name in RuleName]: Rule<Name> } = {
  'blocked-retry': blockedRetry,
  'both-accepted': bothAccepted,
  'both-won': bothWon,
  'broken-start': brokenStart,
  crash,
  'deleted-twice': deletedTwice,
  doubled,
  'early-job': earlyJob,
  'endless-key': endlessKey,
  'error-in-race': errorInRace,
  'event-order': eventOrder,
  'failed-first-use': failedFirstUse,
  'failed-job': failedJob,
  'foreign-read': foreignRead,
  'gave-up': gaveUp,
  'half-done': halfDone,
  'half-done-across-systems': halfDoneAcrossSystems,
  hang,
  'held-lock': heldLock,
  incomplete,
  invariant,
  'late-job': lateJob,
  'lost-files': lostFiles,
  'lost-job': lostJob,
  'lost-message': lostMessage,
  'minor-difference': minorDifference,
  'misleading-response': misleadingResponse,
  'mixed-read': mixedRead,
  'no-recovery': noRecovery,
  'no-serial-order': noSerialOrder,
  'open-transaction': openTransaction,
  'overlapping-jobs': overlappingJobs,
  'paused-timer': pausedTimer,
  'pool-deadlock': poolDeadlock,
  'possible-redelivery': possibleRedelivery,
  'racing-starts': racingStarts,
  redelivery,
  'refused-but-done': refusedButDone,
  'repaired-by-command': repairedByCommand,
  'repeated-message': repeatedMessage,
  'repeated-run': repeatedRun,
  'response-in-race': responseInRace,
  'single-use-command': singleUseCommand,
  'stale-read': staleRead,
  'stale-replica': staleReplica,
  'stalled-work': stalledWork,
  'stuck-retry': stuckRetry,
  'stuck-timer': stuckTimer,
  'torn-read': tornRead,
  unrepeated,
  'unsorted-locks': unsortedLocks,
  'unsorted-statement': unsortedStatement,
  'vanishing-item': vanishingItem,
  'wrong-read': wrongRead,
};

/** The compiler cannot tell that a violation fits the rule that it names. */
export const ruleOf = ({ rule }: Pick<Violation, 'rule'>): Rule => rules[rule] as Rule;
