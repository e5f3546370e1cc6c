import type { Obstacle } from '@qflow/core';

export const obstacleWords: Readonly<Record<Obstacle['kind'], string>> = {
  target: 'not applicable to this target',
  name: 'about a leader, a quorum or peers that this target lacks',
  environment: 'not possible in this environment',
  'blast-radius': 'too large for the blast radius',
  rules: 'forbidden by the safety rules',
  other: 'for other reasons',
};

/** The last line of a run: how many experiments did not run, and why. Null if all did. */
export function notRunLine(kinds: readonly Obstacle['kind'][], total: number): string | null {
  if (kinds.length === 0) return null;
  const counts = new Map<string, number>();
  for (const kind of kinds) {
    const cause = obstacleWords[kind];
    counts.set(cause, (counts.get(cause) ?? 0) + 1);
  }
  const why = [...counts].sort(([, one], [, other]) => other - one).map(([cause, count]) => `${count} ${cause}`);
  return `${kinds.length} of ${total} did not run: ${why.join(', ')}. --dry-run --details gives each reason.`;
}
