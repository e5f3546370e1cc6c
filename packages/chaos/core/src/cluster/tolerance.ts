import type { Target } from './target.ts';

/** The most that a quorum system can tolerate: fewer than half of its nodes, or fewer than a third if they may be Byzantine. */
export const usualTolerance = (nodes: number, isByzantine = false): number =>
  Math.floor((nodes - 1) / (isByzantine ? 3 : 2));

/** How many faulty nodes the target says that it survives, or null when it gives no such number. */
export function toleranceOf(target: Pick<Target, 'tolerance'>, nodes: number): number | null {
  try {
    const tolerance = target.tolerance(nodes);
    return Number.isSafeInteger(tolerance) && tolerance >= 0 && tolerance <= nodes ? tolerance : null;
  } catch {
    return null;
  }
}
