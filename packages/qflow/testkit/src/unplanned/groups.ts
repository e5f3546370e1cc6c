// Group testing (Dorfman, 1943): most bugs change nothing in most swarm runs, so one run can clear many of them.

export interface Suspect {
  readonly name: string;
  /** How likely it is to change the run, from 0 to 1. */
  readonly chance: number;
  /** Those that cannot be on with it. */
  readonly rivals: readonly string[];
}

/** A run tells most when it changes about half of the time. Chances that add up to this come to that. */
const CHANCE_A_GROUP = 0.75;

const chanceOf = (group: readonly Suspect[]): number => group.reduce((sum, { chance }) => sum + chance, 0);

/** Each suspect is in one group, with none of its rivals. */
export function groupsOf(suspects: readonly Suspect[]): readonly (readonly Suspect[])[] {
  const groups: Suspect[][] = [];
  for (const suspect of suspects.toSorted((one, other) => other.chance - one.chance)) {
    const fitting = groups.find(
      (group) =>
        chanceOf(group) + suspect.chance <= CHANCE_A_GROUP && !group.some(({ name }) => suspect.rivals.includes(name)),
    );
    if (fitting === undefined) groups.push([suspect]);
    else fitting.push(suspect);
  }
  return groups;
}

/**
 * Halves a group until each suspect was in a run that did not change, or in a run alone.
 * @param changes makes a run with these, and tells whether it changed
 */
export async function sift(
  group: readonly Suspect[],
  changes: (names: readonly string[]) => Promise<boolean>,
  isKnownToChange = false,
): Promise<boolean> {
  const names = group.map(({ name }) => name);
  if (group.length <= 1) return group.length === 1 && changes(names);
  if (!isKnownToChange && !(await changes(names))) return false;
  let half = 1;
  while (half < group.length - 1 && chanceOf(group.slice(0, half)) < chanceOf(group) / 2) half += 1;
  const firstChanges = await sift(group.slice(0, half), changes);
  await sift(group.slice(half), changes, !firstChanges);
  return true;
}
