import type { CaseSpec } from '../cases/case.ts';
import { blindJobs } from './blind-jobs.ts';
import { burst } from './burst.ts';
import { cachedReads } from './cached-reads.ts';
import { callFaults } from './call-faults.ts';
import { earlyJobs } from './early-jobs.ts';
import { firstUseFaults } from './first-use-faults.ts';
import { firstUseRaces } from './first-use-races.ts';
import { flagRaces } from './flag-races.ts';
import { fullPool } from './full-pool.ts';
import { heldReads } from './held-reads.ts';
import { idleConnections } from './idle-connections.ts';
import { invariant } from './invariant.ts';
import { jobKills } from './job-kills.ts';
import { jobRaces } from './job-races.ts';
import { killedStart } from './killed-start.ts';
import { kills } from './kills.ts';
import type { Kind } from './kind.ts';
import { lateEvents } from './late-events.ts';
import { limitRaces } from './limit-races.ts';
import { missingRowRaces } from './missing-row-races.ts';
import { orderedLocks } from './ordered-locks.ts';
import { otherItem } from './other-item.ts';
import { overlappingJobs } from './overlapping-jobs.ts';
import { pairRaces } from './pair-races.ts';
import { racingStarts } from './racing-starts.ts';
import { readFaults } from './read-faults.ts';
import { redeliveries } from './redeliveries.ts';
import { refusedLogins } from './refused-logins.ts';
import { repeat } from './repeat.ts';
import { replicaLag } from './replica-lag.ts';
import { reversedUpserts } from './reversed-upserts.ts';
import { savepointFaults } from './savepoint-faults.ts';
import { series } from './series.ts';
import type { Starting } from './start/oracle.ts';
import { timerFaults } from './timer-faults.ts';
import { timerRaces } from './timer-races.ts';
import { unansweredCall } from './unanswered-call.ts';
import { unsortedLocks } from './unsorted-locks.ts';
import { unsortedStatements } from './unsorted-statements.ts';
import { variantRaces } from './variant-races.ts';

/** The kinds for an entry. Cases of one rank run in this order. */
export const kinds: readonly Kind[] = [
  invariant,
  pairRaces,
  variantRaces,
  limitRaces,
  missingRowRaces,
  flagRaces,
  unsortedLocks,
  reversedUpserts,
  orderedLocks,
  unsortedStatements,
  otherItem,
  heldReads,
  cachedReads,
  replicaLag,
  earlyJobs,
  jobRaces,
  blindJobs,
  timerRaces,
  overlappingJobs,
  callFaults,
  savepointFaults,
  kills,
  jobKills,
  readFaults,
  repeat,
  redeliveries,
  lateEvents,
  timerFaults,
  unansweredCall,
  series,
  idleConnections,
  refusedLogins,
  burst,
  fullPool,
  firstUseRaces,
  firstUseFaults,
];

/** The kinds for the first start, which has no entry. Each is an experiment of its own. */
export const kindsOfStart: readonly Kind<CaseSpec, object, Starting>[] = [racingStarts, killedStart];
