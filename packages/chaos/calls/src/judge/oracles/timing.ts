import { compared, type Violation, withEffect } from '../../cases/violation.ts';
import { compare, linesIn, mismatchOf, pairsIn } from '../../instruments/effects/compare.ts';
import type { Judging } from '../judging.ts';
import { minorIn } from '../notes.ts';
import { overwrittenIn } from '../signs/mid-job.ts';

// Judges a run in which one step has come at an unusual time. It has to end as the usual run does.

/** A request has run between the read and the write of a job, which must not overwrite it. */
export function judgeOvertakenJob(record: Judging<'overtaken-job'>): readonly Violation[] {
  const { expected: serial, found: race, jobAlone, midJob } = record;
  const grader = record.graderFor({ after: 'race', outcomes: [serial], others: jobAlone });
  const lost = overwrittenIn(grader.grade(serial, race), midJob, { race, serial, jobAlone });
  return linesIn(lost).length === 0 ? [] : [{ rule: 'no-serial-order', ...compared(lost, 'A, then B') }];
}

/** A job has run before the commit of the request that has queued it. */
export function judgeEarlyJob(record: Judging<'early-job'>): readonly Violation[] {
  const { expected, found, name, frames, raised } = record;
  const differences = record.graderFor({ after: 'race', outcomes: [expected] }).grade(expected, found);
  const comparedWith = 'after the commit';
  if (raised === undefined && linesIn(differences).length === 0)
    return withEffect({ after: 'race', differences }, minorIn(differences, comparedWith));
  return [{ rule: 'early-job', ...compared(differences, comparedWith), subject: name, raised, frames }];
}

/** A request has read from a replica that lacks its own writes. */
export function judgeReplicaLag(record: Judging<'replica-lag'>): readonly Violation[] {
  const { expected, found, responses, reply, reads } = record;
  const ofState = record.graderFor({ after: 'race', outcomes: [expected] }).grade(expected, found);
  const mismatch = mismatchOf([...pairsIn(ofState), ...pairsIn(compare(responses.expected, responses.found))]);
  if (reply.outcome === 'accepted' && linesIn(mismatch).length === 0) return [];
  const failure = reply.outcome === 'accepted' ? undefined : reply.code;
  const subject = reads[0]!.touches[0]!;
  return [{ rule: 'stale-replica', ...compared(mismatch, 'without a lag'), subject, reads, failure }];
}

/** A start was killed or raced. The stages after it have to leave the usual state, and to serve. */
export function judgeStart(record: Judging<'start'>): readonly Violation[] {
  const { expected, found, subject, isRace, error, exchange } = record;
  const mismatch = record.graderFor({ after: 'fault', outcomes: [expected, found] }).grade(expected, found);
  const comparedWith = isRace ? 'A, then B' : undefined;
  if (error === undefined && exchange === undefined && linesIn(mismatch).length === 0)
    return minorIn(mismatch, comparedWith);
  const rule = isRace ? 'racing-starts' : 'broken-start';
  return [{ rule, error, exchange, ...compared(mismatch, comparedWith), subject }];
}
