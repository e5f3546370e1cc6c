import { channel } from 'node:diagnostics_channel';
import type { Violation } from '../cases/violation.ts';
import type { Roles } from '../instruments/effects/roles.ts';
import { excused, excuseOfDifference } from './excuses.ts';
import { Grader, type Grounds } from './grader.ts';
import type { Judging } from './judging.ts';
import { judgeLateEvent, judgeOverlap, judgeRedelivery, judgeRepeat, judgeSecondRun } from './oracles/deliveries.ts';
import { judgeFailure, judgeStatus, judgeSuccess } from './oracles/fault.ts';
import { judgeFirstUse, judgeFollowUp } from './oracles/follow-ups.ts';
import { judgeRace } from './oracles/race.ts';
import { judgeCachedRead, judgeFaultedRead, judgeHeldRead } from './oracles/reads.ts';
import { judgeResponses } from './oracles/responses.ts';
import { judgeCommand, judgeRetry } from './oracles/retry.ts';
import { judgeEarlyJob, judgeOvertakenJob, judgeReplicaLag, judgeStart } from './oracles/timing.ts';
import type { CaseRecord, FollowUp, OracleName, Symptom } from './record.ts';

// The judge turns the record of an attempt into violations, in two steps.
//
// A request has sent one mail twice after a lost response. First the record's oracle compares it with the runs without a fault, and
// describes the difference in its gravest form: the request is `doubled`. Then the first row of `excuses.ts` that fits makes a note of
// it, here `repeated-message`. Without an excuse it fails, and `levels.ts` tells how gravely.
//
// Nothing in this folder sends a call or reads a clock, and no name or message gives an excuse.

const oracles: { readonly [Name in OracleName]: (record: Judging<Name>) => readonly Violation[] } = {
  race: judgeRace,
  responses: judgeResponses,
  success: judgeSuccess,
  failure: judgeFailure,
  status: judgeStatus,
  retry: judgeRetry,
  command: judgeCommand,
  repeat: judgeRepeat,
  'second-run': judgeSecondRun,
  redelivery: judgeRedelivery,
  'late-event': judgeLateEvent,
  overlap: judgeOverlap,
  'overtaken-job': judgeOvertakenJob,
  'early-job': judgeEarlyJob,
  'replica-lag': judgeReplicaLag,
  start: judgeStart,
  'cached-read': judgeCachedRead,
  'held-read': judgeHeldRead,
  'faulted-read': judgeFaultedRead,
  'first-use': judgeFirstUse,
  'follow-up': judgeFollowUp,
  symptoms: ({ seen }) => seen,
};

/** Gets each record with its violations. Only `tests/corpus/collect.mjs` subscribes. */
const records = channel('qflow-chaos:record');

export const graderOf = (grounds: Grounds, roles: Roles = {}): Grader => new Grader(grounds, roles, excuseOfDifference);

export function judge(record: CaseRecord): readonly Violation[] {
  const graderFor = (grounds: Grounds): Grader => graderOf(grounds, record.roles);
  const judging = { ...record, graderFor, declared: graderFor({ after: 'fault', outcomes: [] }) };
  const oracle = oracles[record.of] as (record: Judging) => readonly Violation[];
  const violations = oracle(judging).map((violation) => excused(violation, judging));
  records.publish({ record, violations });
  return violations;
}

/** The violations among what a kind has seen. It passes `false` or `undefined` for each symptom that is absent. */
export const judgeSymptoms = (...seen: readonly (Symptom | false | undefined)[]): readonly Violation[] =>
  judge({ of: 'symptoms', seen: seen.filter((one) => one !== false && one !== undefined) });

/** The violation as it stands after a kind has followed it up. */
export const followedUp = (violation: Violation, followUp: FollowUp): Violation =>
  judge({ of: 'follow-up', violation, ...followUp })[0]!;
