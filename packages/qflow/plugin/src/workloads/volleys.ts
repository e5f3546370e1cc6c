import type { Heels } from '@qflow/core';
import type { Random } from '@qflow/ports';

/** The share of runs without any. */
const EVEN = 0.2;
/** Of the operations that fall due, at most this share begins one. */
const GREATEST_SHARE = 0.6;
const LONGEST_GAP_MS = 8;

/** How readily a subject has volleys, from 0 to 1, and how many operations follow the first at most. */
export type Appetite = readonly [readiness: number, most: number];

/**
 * Operations at an even rate seldom meet. In a volley several about one subject come at once, at one node or at many. Then they share
 * a write, a block or a message, and a read falls between two changes.
 * @returns how the operations of a volley follow each other; mostly there is none
 */
export function drawVolleys(random: Random): (appetite: Appetite) => readonly Heels[] {
  const share = random.unit() < EVEN ? 0 : GREATEST_SHARE * random.unit();
  return ([readiness, most]) => {
    if (random.unit() >= share * readiness) return [];
    const gapMs = random.unit() < 0.4 ? 0 : LONGEST_GAP_MS;
    const atSameNode = random.between(0, 2) / 2;
    return Array.from({ length: Math.round(most ** random.unit()) }, () => ({
      afterMs: gapMs * random.unit(),
      isAtSameNode: random.unit() < atSameNode,
    }));
  };
}
