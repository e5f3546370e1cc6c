import type { UnplannedBug } from './bug.ts';
import { firstSet } from './first-set.ts';
import { fourthSet } from './fourth-set.ts';
import { secondSet } from './second-set.ts';
import { thirdSet } from './third-set.ts';

/**
 * Each set was written down before any experiment was changed on its account, and no check may be made for one bug: they measure what
 * general means find. Only the first trial of a set tells what is found of bugs that nobody has seen yet. A bug that no run can
 * show does not belong here.
 */
export const sets = { first: firstSet, second: secondSet, third: thirdSet, fourth: fourthSet } as const;

export const unplannedBugs: readonly UnplannedBug[] = Object.values(sets).flat();
