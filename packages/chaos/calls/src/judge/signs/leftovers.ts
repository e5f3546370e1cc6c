import { traitsOf } from '@qflow/protocols';
import type { Violation } from '../../cases/violation.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import { isError } from '../../instruments/effects/status.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';
import type { Grader } from '../grader.ts';
import type { Judging } from '../judging.ts';
import { graderOfRuns, isLeftToJob } from '../oracles/fault.ts';
import { movesNumber } from './amounts.ts';

// Signs that the work which a fault has left undone may stay undone, or may still be done.

/**
 * Whether a leftover may be a preparation that a retry uses, like an empty cart. One that breaks a read or has moved a number is not,
 * since the client may never retry.
 */
export function mayBePreparation(violation: Violation, grader: Pick<Grader, 'isInsistedOn'>): boolean {
  if (violation.rule === 'no-serial-order') {
    const { missing, extra } = violation.mismatch;
    const isLeftover = ({ fact }: Line): boolean => fact.kind === 'added' || fact.kind === 'shared';
    return missing.length === 0 && extra.every((line) => isLeftover(line) && !grader.isInsistedOn(line));
  }
  if (violation.rule !== 'half-done') return false;
  const { left, mismatch } = violation;
  if (storedIn(left).length === 0 || left.some(({ fact }) => isError(fact.status))) return false;
  if (storedIn(left).some((line) => line.fact.kind === 'changed' && movesNumber([undefined, line]))) return false;
  return ![...left, ...mismatch.missing].some((line) => grader.isInsistedOn(line));
}

/** A lock that expires only delays a retry, and a store that is not decoded may hide one. Some retries were never promised. */
export function isTurnedAway(violation: Violation, record: Judging<'retry' | 'command'>): boolean {
  if (record.of === 'command') return violation.rule === 'stuck-retry' && record.isLocked === true;
  const { reply, runs, found, isLocked, isRetried, wasUntouched } = record;
  if (reply.outcome === 'accepted' || 'refused' in violation) return false;
  const grader = graderOfRuns(record);
  const isDone = [runs.whole, runs.twice].some((lines) => grader.matches(lines, found));
  return isLocked || runs.calls.some(isTurn) || isDone || !(isRetried || wasUntouched);
}

/**
 * A request whose data is whole may spare its client the failure of a mail. A job or a broker exists so that none gets lost.
 * No command can send a mail exactly once. But it learns of a mail that has failed, and can keep that one due.
 */
export function lacksOnlyMessages(violation: Violation, record: Judging<'success' | 'command'>): boolean {
  if (violation.rule !== (record.of === 'command' ? 'stuck-retry' : 'incomplete')) return false;
  const { runs, point, declared } = record;
  const { missing, extra } = violation.mismatch!;
  const isMessage = (line: Line): boolean => declared.isMessage(line) && !traitsOf(line.fact.store!.protocol).isBroker;
  const hasSeenFailure =
    record.of === 'command' && !record.isKill && missing.some(({ fact }) => point && isWrittenBy(fact, point));
  if (hasSeenFailure || isLeftToJob(missing, runs)) return false;
  return extra.length === 0 && missing.every(isMessage) && !storedIn(runs.whole).every(isMessage);
}
