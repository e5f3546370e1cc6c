import { pick } from 'es-toolkit/object';
import { breaksRead, compared, type Excuse, type RuleName, type Violation } from '../cases/violation.ts';
import { linesIn, storedIn } from '../instruments/effects/compare.ts';
import { nameOfFact } from '../instruments/effects/facts.ts';
import { isQueried, isSent } from '../instruments/effects/roles.ts';
import { REPLACED } from '../instruments/state/stores.ts';
import type { Difference } from './grader.ts';
import type { Judging } from './judging.ts';
import { minorViolation } from './notes.ts';
import { WITHOUT_REQUEST } from './oracles/fault.ts';
import { amountsOfCall } from './signs/amounts.ts';
import { isAlsoOfRefusal, logsOnlyDelivery, notesTries } from './signs/attempts.ts';
import { givesOutKeys, isNewCopy, isOnlySession } from './signs/copies.ts';
import { hasOnlyGaps } from './signs/gap.ts';
import { leftByFailedJob } from './signs/job-states.ts';
import { hasOvertakenJob, isOfUnpausedJob } from './signs/jobs.ts';
import { isTurnedAway, lacksOnlyMessages } from './signs/leftovers.ts';
import { noiseOf } from './signs/noise.ts';
import { lacksOnlyOptionalWrites } from './signs/savepoint.ts';
import { movesOnlyVersion } from './signs/version.ts';

/** One reason for a note. A row has one or two of the three tests. */
interface Row {
  /** Completes "Only a note, since". */
  readonly because: string;
  /** The description's `compare` takes it away. */
  readonly yieldsToCompare?: true;
  /** For one row, call or read that differs. The oracles then leave that difference out of their violations. */
  ofDifference?(difference: Difference): boolean;
  /** For a violation with its record. It gives the note that takes its place, whose rule is part of the finding's id. */
  ofRecord?(violation: Violation, record: Judging): Violation | false | undefined;
  /** For a violation alone, which keeps its rule. */
  ofViolation?(violation: Violation): boolean;
}

/** The same evidence under the rule of a note. */
const as = (rule: RuleName, violation: object, more = {}) => ({ ...violation, ...more, rule }) as Violation;
const comparisonIn = (violation: Violation) => pick(violation, ['subject', 'mismatch', 'comparedWith', 'effect']);
/** A record of a follow-up has no runs and no roles, so it cannot tell what `compare` insists on. */
const hasRuns = (record: Judging): boolean => 'runs' in record;
const hasEnded = (record: Judging, end: string): boolean => record.of === 'follow-up' && record.end === end;

/** Every reason for a note, in the order in which they are tried. Each is what the user has declared, or what a run has shown. */
const excuses: Readonly<Record<Excuse, Row>> = {
  'row-may-exist': {
    because: 'the tool has deleted a row that may always exist',
    ofViolation: ({ withoutRowOf }) => withoutRowOf !== undefined,
  },
  stamp: {
    because: 'the other data is right',
    yieldsToCompare: true,
    ofViolation: (violation) => noiseOf(violation) === 'stamp',
  },
  log: {
    because: 'the other data is right',
    yieldsToCompare: true,
    ofViolation: (violation) => noiseOf(violation) === 'log',
  },

  replaced: {
    because: 'the tests replace its receiver, so its consequence is not known',
    yieldsToCompare: true,
    ofDifference: ({ fact }) => fact.store?.service === REPLACED.name,
  },
  'error-path': {
    because: 'only an error path writes this, and no read shows a difference',
    yieldsToCompare: true,
    ofDifference: ({ isKnown }) => !isKnown,
    ofRecord(violation, record) {
      if (hasEnded(record, 'failure-noted')) return minorViolation('error-path', violation.mismatch!);
      if (!hasRuns(record) || violation.rule !== 'incomplete' || violation.mismatch.missing.length > 0) return false;
      const isInsistedOn = violation.mismatch.extra.some((line) => record.declared.isInsistedOn(line));
      return !isInsistedOn && as('minor-difference', violation);
    },
  },
  tries: {
    because: 'the work is done once, and only the notes about its tries differ',
    yieldsToCompare: true,
    ofDifference: notesTries,
  },
  version: {
    because: 'only the version of an optimistic lock has moved',
    yieldsToCompare: true,
    ofDifference: movesOnlyVersion,
  },
  refusal: {
    because: 'it counts or logs attempts, also those that are refused',
    yieldsToCompare: true,
    ofDifference: (difference) => difference.mayBeHarmless && isAlsoOfRefusal(difference),
  },
  expires: {
    because: 'the key expires, and no read shows a difference',
    yieldsToCompare: true,
    ofDifference: ({ mayBeHarmless, fact }) => mayBeHarmless && fact.expires !== undefined,
  },
  'next-key': {
    because: 'it only gives out the keys of new rows',
    yieldsToCompare: true,
    ofDifference: (difference) => difference.mayBeHarmless && givesOutKeys(difference),
  },
  'unseen-by-reads': {
    because: 'the reads query this data, and show no difference',
    yieldsToCompare: true,
    ofDifference: ({ mayBeHarmless, isInCache, fact, found }) => mayBeHarmless && isInCache && isQueried(fact, found),
    ofRecord(violation, record) {
      if (violation.rule !== 'half-done' || record.of !== 'failure' || violation.left.length === 0) return false;
      const isUnseen = violation.left.every(
        (line) =>
          line.fact.kind === 'added' && isQueried(line.fact, record.found) && !record.declared.isInsistedOn(line),
      );
      const note = minorViolation('unseen-by-reads', { missing: [], extra: violation.left }, WITHOUT_REQUEST);
      return isUnseen && { ...note, effect: violation.effect };
    },
  },
  'other-store': {
    because: 'no transaction spans both stores, and no read shows a difference',
    yieldsToCompare: true,
    ofDifference: (difference) => difference.isInCache && isNewCopy(difference),
  },
  session: {
    because: 'it is a login session, and the other data is right',
    yieldsToCompare: true,
    ofDifference: (difference) => difference.mayBeHarmless && isOnlySession(difference),
  },

  'overtaken-job': {
    because: 'a request may run before or between the steps of a job',
    ofRecord: (violation, record) =>
      record.of === 'race' && hasOvertakenJob(violation, record) && as('late-job', comparisonIn(violation)),
  },
  'second-success': {
    because: 'the second success only deletes a row or finds its own, and hands out nothing',
    ofRecord: (violation) =>
      violation.rule === 'both-accepted' && violation.isHarmless && as('deleted-twice', violation),
    ofViolation: (violation) => violation.rule === 'both-won' && violation.isHarmless,
  },
  gap: {
    because: 'the failed request left nothing, and its retry only got other numbers',
    yieldsToCompare: true,
    ofRecord: (violation, record) =>
      record.of === 'retry' && hasOnlyGaps(violation, record) && minorViolation('gap', violation.mismatch!),
  },
  'repeated-message': {
    because: 'it is a mail, or "messages" lists it',
    yieldsToCompare: true,
    ofRecord(violation, record) {
      const { isMessage } = record.declared;
      if (violation.rule === 'doubled')
        return hasRuns(record) && violation.repeats.every(isMessage) && as('repeated-message', violation);
      // A queue delivers at least once on purpose. Two ticks of a timer that take the same work have no such excuse.
      const mayRepeat = record.of === 'overlap' ? record.isRedelivered : record.of === 'race';
      if (!mayRepeat || (violation.rule !== 'no-serial-order' && violation.rule !== 'overlapping-jobs')) return false;
      const { missing, extra: repeats } = violation.mismatch;
      return (
        missing.length === 0 && repeats.every(isMessage) && as('repeated-message', comparisonIn(violation), { repeats })
      );
    },
  },
  'unpaused-job': {
    because: 'only a job writes these rows, and no run without a race could put that job off',
    ofRecord: (violation, record) =>
      record.of === 'race' && isOfUnpausedJob(violation, record) && as('late-job', comparisonIn(violation)),
  },
  merge: {
    because: 'each request has changed other columns, and the row keeps both changes',
    ofViolation: (violation) => violation.rule === 'no-serial-order' && violation.isMerge === true,
  },
  'later-response': {
    because: 'the data is right, and a response may show the other request',
    ofRecord: (violation) =>
      violation.rule === 'both-won' && !violation.isRefusedInTurn && as('response-in-race', comparisonIn(violation)),
  },
  unavailable: {
    because: 'the application turns its caller away on purpose',
    ofViolation: (violation) => violation.rule === 'error-in-race' && violation.isOnPurpose,
  },
  'may-be-refusal': {
    because: 'the error has no code, and does not pass on one of the database, so it may be a refusal',
    ofViolation: (violation) => violation.rule === 'error-in-race' && violation.mayBeRefusal === true,
  },
  'moved-rows': {
    because: 'it needs other writes that move rows between the starts of the two statements',
    ofRecord: ({ subject }, record) =>
      record.of === 'follow-up' &&
      record.end === 'moved-rows' && { rule: 'unsorted-statement', subject, statement: record.statement },
  },

  savepoint: {
    because: 'the code rolls this write back to a savepoint, and commits the rest',
    yieldsToCompare: true,
    ofRecord: (violation, record) =>
      record.of === 'success' &&
      lacksOnlyOptionalWrites(violation, record) &&
      as('minor-difference', comparisonIn(violation)),
  },
  'failed-job': {
    because: 'the read of the job says that it has failed, and no number has moved',
    yieldsToCompare: true,
    ofRecord(violation, record) {
      const left = record.of === 'success' ? leftByFailedJob(violation, record) : undefined;
      return left && { rule: 'failed-job', left, ...compared(violation.mismatch!) };
    },
  },
  lease: {
    because: 'the timer waits for a lease that expires',
    ofRecord: (violation) => violation.rule === 'stuck-timer' && violation.hasLease && as('paused-timer', violation),
  },
  'retry-turned-away': {
    because: 'the retry may only have to wait for a lock, or its work is done',
    ofRecord: (violation, record) =>
      (record.of === 'retry' || record.of === 'command') &&
      isTurnedAway(violation, record) &&
      as('blocked-retry', compared(violation.mismatch!), {
        status: record.of === 'retry' ? record.reply.code : record.code,
      }),
    // A sender delivers an event again until that succeeds.
    ofViolation: ({ rule }) => rule === 'blocked-retry',
  },
  'lost-message': {
    because: 'it is a mail, or "messages" lists it',
    yieldsToCompare: true,
    ofRecord: (violation, record) =>
      (record.of === 'success' || record.of === 'command') &&
      lacksOnlyMessages(violation, record) &&
      as('lost-message', violation),
  },
  retry: {
    because: 'a retry gives exactly the sound state',
    yieldsToCompare: true,
    ofRecord(violation, record) {
      if (!hasEnded(record, 'healed-by-retry')) return false;
      if (violation.rule !== 'half-done')
        return as('minor-difference', {
          ...comparisonIn(violation),
          ...compared(violation.mismatch!, violation.comparedWith),
        });
      const note = minorViolation('retry', { missing: [], extra: storedIn(violation.left) }, WITHOUT_REQUEST);
      return { ...note, effect: violation.effect };
    },
  },
  'several-systems': {
    because: 'no transaction spans these steps, and no amount stays without its record',
    ofRecord(violation, record) {
      if (violation.rule !== 'half-done' || !violation.spansSystems) return false;
      // A retry may still join a payment and its record. Once it is clear that none does, the payment is wrong data.
      const isExcused = record.of === 'failure' || (hasEnded(record, 'unfinished') && violation.payment === undefined);
      return isExcused && as('half-done-across-systems', violation);
    },
  },
  'each-process': {
    because: 'each new process makes this call again',
    yieldsToCompare: true,
    ofRecord(violation, record) {
      if (violation.rule !== 'no-serial-order' || record.of !== 'first-use') return false;
      const { missing, extra } = violation.mismatch;
      const isOfEachProcess = linesIn(violation.mismatch).every(
        (line) =>
          isSent(line.fact) &&
          !record.declared.isInsistedOn(line) &&
          record.race?.ofEachProcess.includes(nameOfFact(line.fact)),
      );
      return missing.length === 0 && extra.length > 0 && isOfEachProcess && as('minor-difference', violation);
    },
  },
  'delivery-log': {
    because: 'the receiver skips its work for a second delivery, and only keeps a row about it',
    yieldsToCompare: true,
    ofRecord: (violation, record) =>
      record.of === 'redelivery' &&
      logsOnlyDelivery(violation, record) &&
      minorViolation('delivery-log', violation.mismatch!, violation.comparedWith),
  },
  'no-amount': {
    because: 'the repeated call is a message, or carries no amount',
    yieldsToCompare: true,
    ofRecord(violation, record) {
      if (violation.rule !== 'doubled' || record.of !== 'second-run') return false;
      const { isMessage, isInsistedOn } = record.declared;
      const mayRepeat = violation.repeats.every(
        (line) => isMessage(line) || (amountsOfCall(line, record.second).length === 0 && !isInsistedOn(line)),
      );
      return mayRepeat && as('repeated-run', violation);
    },
  },

  'mixed-read': {
    because: 'each value in the response is one from before or after the write',
    ofRecord: (violation) => violation.rule === 'torn-read' && !violation.hasWrongNumber && as('mixed-read', violation),
  },
  unpromised: {
    because: 'the description does not promise "honestErrors"',
    ofRecord: (violation, record) =>
      violation.rule === 'wrong-read' &&
      violation.content !== 'lacking' &&
      record.of === 'faulted-read' &&
      !record.honestErrors &&
      as('misleading-response', violation, { sender: 'read' }),
  },
  'single-use': {
    because: 'the command had done all its work, and may be meant to run once',
    ofRecord: (violation, record) =>
      violation.rule === 'broken-start' &&
      record.of === 'start' &&
      record.hasFinished &&
      as('single-use-command', violation),
  },
  repaired: {
    because: 'one run of a command puts the data right',
    ofRecord: (failure, record) =>
      record.of === 'follow-up' &&
      record.end === 'repaired' && {
        rule: 'repaired-by-command',
        subject: failure.subject,
        failure,
        command: record.command,
      },
  },
  unrepeated: {
    because: 'it did not happen again',
    ofRecord: (failure, record) =>
      record.of === 'follow-up' &&
      record.end === 'unrepeated' && {
        rule: 'unrepeated',
        subject: failure.subject,
        failure,
        attempts: record.attempts,
      },
  },
  'no-damage': {
    because: 'it is a risk, and no run has shown damage',
    ofViolation: ({ rule }) => ['event-order', 'misleading-response', 'stalled-work', 'unsorted-locks'].includes(rule),
  },
};

const rows = Object.entries(excuses) as readonly (readonly [Excuse, Row])[];

export const reasonOf = (excuse: Excuse): Pick<Row, 'because' | 'yieldsToCompare'> => excuses[excuse];

export const excuseOfDifference = (difference: Difference): Excuse | undefined =>
  rows.find(([, row]) => row.ofDifference?.(difference))?.[0];

/** The note that its record makes of a violation, or else the violation itself. */
export function excused(violation: Violation, record: Judging): Violation {
  if (violation.excuse !== undefined && !(record.of === 'follow-up' && breaksRead(violation))) return violation;
  for (const [excuse, row] of rows) {
    const note = row.ofRecord?.(violation, record);
    if (note) return { ...note, excuse };
  }
  return violation;
}

/** Undefined for a failure. Data that breaks a read has no excuse, unless the tool itself has made up the state before it. */
export function excuseOf(violation: Violation): Excuse | undefined {
  const [excuse] = rows.find(([name, row]) => name === violation.excuse || row.ofViolation?.(violation)) ?? [];
  return excuse === 'row-may-exist' || !breaksRead(violation) ? excuse : undefined;
}
