import type { Case } from '../cases/case.ts';
import type { Harness } from '../harness/harness.ts';

export const SLOW_START_MS = 8_000;
const MOST_CASES = { usual: 12, slow: 3 };

export const WHOLE_START = 'each case takes a whole start; --all-cases runs them all';

/** Keeps the cases with the lowest ranks, and lists the others. */
export function mostTelling(
  harness: Harness,
  cases: readonly Case[],
  subject: string,
  startMs: number,
): readonly Case[] {
  const ranked = cases.filter(({ isEquivalent }) => !isEquivalent).sort((one, other) => one.rank - other.rank);
  const chosen = ranked.slice(0, MOST_CASES[startMs > SLOW_START_MS ? 'slow' : 'usual']);
  if (chosen.length < ranked.length && harness.run.selection === undefined)
    harness.leaveOut(`${ranked.length - chosen.length} of the ${ranked.length} cases of ${subject}`, WHOLE_START);
  return cases.map((one) => ({ ...one, isEquivalent: !chosen.includes(one) }));
}
