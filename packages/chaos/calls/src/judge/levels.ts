import type { Consequence } from '@qflow/core';
import { breaksRead, type RuleName, type Violation } from '../cases/violation.ts';
import { linesIn } from '../instruments/effects/compare.ts';
import { excuseOf } from './excuses.ts';
import { noiseOf } from './signs/noise.ts';

// The level of a violation. One without an excuse fails the run, whatever its source and its kind are.

/** The consequence of each rule. Each rule that is `minor` has its reason in `excuses.ts`. */
export const consequences: Readonly<Record<RuleName, Consequence>> = {
  'blocked-retry': 'minor',
  'both-accepted': 'data',
  'both-won': 'data',
  'broken-start': 'crash',
  crash: 'crash',
  'deleted-twice': 'minor',
  doubled: 'data',
  'early-job': 'data',
  'endless-key': 'leftover',
  'error-in-race': 'crash',
  'event-order': 'minor',
  'failed-first-use': 'crash',
  'failed-job': 'minor',
  'foreign-read': 'data',
  'gave-up': 'crash',
  'half-done-across-systems': 'minor',
  'half-done': 'data',
  hang: 'crash',
  'held-lock': 'leftover',
  incomplete: 'data',
  invariant: 'data',
  'late-job': 'minor',
  'lost-files': 'data',
  'lost-job': 'data',
  'lost-message': 'minor',
  'minor-difference': 'minor',
  'misleading-response': 'minor',
  'mixed-read': 'minor',
  'no-recovery': 'crash',
  'no-serial-order': 'data',
  'open-transaction': 'leftover',
  'overlapping-jobs': 'data',
  'paused-timer': 'minor',
  'pool-deadlock': 'crash',
  'possible-redelivery': 'data',
  'racing-starts': 'crash',
  redelivery: 'data',
  'refused-but-done': 'data',
  'repaired-by-command': 'minor',
  'repeated-message': 'minor',
  'repeated-run': 'minor',
  'response-in-race': 'minor',
  'single-use-command': 'minor',
  'stale-read': 'data',
  'stale-replica': 'data',
  'stalled-work': 'minor',
  'stuck-retry': 'data',
  'stuck-timer': 'crash',
  'torn-read': 'data',
  unrepeated: 'minor',
  'unsorted-locks': 'minor',
  'unsorted-statement': 'minor',
  'vanishing-item': 'data',
  'wrong-read': 'data',
};

/** Whether a rule describes no damage. Kinds use this to choose the gravest of their violations. */
export const onlyWarns = ({ rule }: Pick<Violation, 'rule'>): boolean => consequences[rule] === 'minor';

/** Whether a violation is wrong data or an error, and so fails the run unless `accept` or the baseline file covers it. */
export const isFailure = (violation: Violation): boolean => excuseOf(violation) === undefined;

/** A stamp is no data, so a difference in stamps alone is no finding. */
export const isFinding = (violation: Violation): boolean =>
  noiseOf(violation) !== 'stamp' || violation.rule === 'both-accepted';

export function consequenceOf(violation: Violation): Consequence {
  if (!isFailure(violation)) return 'minor';
  const usual = isDataKnownWrong(violation) ? consequences[violation.rule] : 'other';
  if (!breaksRead(violation) || violation.rule === 'no-recovery') return usual;
  // A double payment stays wrong data, although it also breaks a read.
  return usual === 'data' && violation.rule !== 'half-done' && !violation.isRaisedByRead ? 'data' : 'crash';
}

/** A second success may leave the right data, or change only a time or a store that is not read. */
function isDataKnownWrong(violation: Violation): boolean {
  if (violation.rule === 'both-won') return !violation.isDataRight;
  if (violation.rule !== 'both-accepted') return true;
  const { isDataRight, lost } = violation.besideNoise ?? violation;
  const hasWrongRows = violation.besideNoise === undefined && linesIn(violation.mismatch).length > 0;
  return !isDataRight && (lost.length > 0 || hasWrongRows);
}
