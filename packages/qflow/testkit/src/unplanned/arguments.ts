import type { UnplannedBug } from './bug.ts';
import { unplannedBugs } from './bugs.ts';
import { refuse } from './refuse.ts';

export const countIn = (word: string, of: string): number =>
  /^[1-9]\d*$/.test(word) ? Number(word) : refuse(`"${word}" is no number of ${of}; give a whole number above 0.`);

/** None stands for all. */
export function bugsNamed(names: readonly string[]): readonly UnplannedBug[] {
  const named = (name: string): UnplannedBug =>
    unplannedBugs.find((bug) => bug.name === name) ??
    refuse(`There is no bug "${name}"; the files named *-set.ts have their names.`);
  return names.length === 0 ? unplannedBugs : [...new Set(names)].map(named);
}
