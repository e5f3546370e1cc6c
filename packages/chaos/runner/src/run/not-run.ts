import { groupsOf, type Obstacle } from '@qflow/core';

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
  const why = groupsOf(kinds, (kind) => kind)
    .sort((one, other) => other.length - one.length)
    .map((same) => `${same.length} ${obstacleWords[same[0]]}`);
  return `${kinds.length} of ${total} did not run: ${why.join(', ')}. --dry-run --details gives each reason.`;
}
