import { brokenReadIn, type RuleName, shownByReads, type Violation } from '../../cases/violation.ts';
import { type Mismatch, pairsIn } from '../../instruments/effects/compare.ts';
import { type NoiseKind, noiseAmong } from '../../instruments/effects/noise.ts';

const rulesOfData: ReadonlySet<RuleName> = new Set([
  'doubled',
  'event-order',
  'half-done',
  'half-done-across-systems',
  'incomplete',
  'late-job',
  'lost-message',
  'minor-difference',
  'no-serial-order',
  'possible-redelivery',
  'redelivery',
  'repeated-message',
  'repeated-run',
  'stale-read',
] as const);

/** Whether a violation only tells how the stored data differs. */
export const isOfData = ({ rule }: Violation): boolean => rulesOfData.has(rule);

/** Whether a violation is only about stamps or change logs. Undefined where it is about data, or breaks a read. */
export function noiseOf(violation: Violation): NoiseKind | undefined {
  if (violation.rule === 'unrepeated') return noiseOf(violation.failure);
  if (brokenReadIn(violation) !== undefined || shownByReads(violation).length > 0) return undefined;
  const kinds = wholesOf(violation).map((mismatch) => noiseAmong(pairsIn(mismatch)));
  return kinds.includes('stamp') ? 'stamp' : kinds.find(Boolean);
}

/** The differences of which each is all that is wrong. None where a response or an exception is wrong too. */
function wholesOf(violation: Violation): readonly Mismatch[] {
  switch (violation.rule) {
    case 'both-accepted':
      return violation.besideNoise?.isHarmless ? [violation.mismatch] : [];
    case 'half-done':
    case 'half-done-across-systems': {
      // Either half may be noise: the one that is missing, or the one that stays and keeps no retry from its work.
      const { mismatch, left, retry, effect } = violation;
      return retry === 'blocked-retry' ? [mismatch] : [mismatch, effect?.left ?? { missing: [], extra: left }];
    }
    case 'stuck-retry':
      return violation.status === undefined ? [violation.mismatch] : [];
    case 'stale-replica':
      return violation.failure === undefined ? [violation.mismatch] : [];
    case 'early-job':
      return violation.raised === undefined ? [violation.mismatch] : [];
    default:
      return isOfData(violation) ? [violation.mismatch!] : [];
  }
}
