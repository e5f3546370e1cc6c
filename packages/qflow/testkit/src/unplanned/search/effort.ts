import { type Effects, standingOf } from '../effects.ts';

/** What one way took for one bug, all times together. A time without a find counts with all its worlds and events. */
export interface Effort {
  readonly found: number;
  readonly worlds: number;
  readonly events: number;
}

export const noEffort: Effort = { found: 0, worlds: 0, events: 0 };

export const sumOf = (one: Effort, other: Effort): Effort => ({
  found: one.found + other.found,
  worlds: one.worlds + other.worlds,
  events: one.events + other.events,
});

export const sumUpTo = (world: number, events: readonly number[]): number =>
  events.slice(0, world).reduce((sum, more) => sum + more, 0);

/** Up to the first world that found the bug. @param events of each world that was tried, in order */
export function effortFor(bug: string, events: readonly number[], effects: Effects): Effort {
  const { find } = standingOf(bug, events.length, effects);
  const worlds = find?.seed ?? events.length;
  return { found: Number(find !== null), worlds, events: sumUpTo(worlds, events) };
}

export interface Compared {
  readonly name: string;
  readonly chance: Effort;
  readonly search: Effort;
}

/** A bug is slow where chance takes more worlds than this for it. */
const SLOW_WORLDS = 20;

/** A row for each bug, and what they come to. `isWorse`: search took more events than chance. */
export function comparison(bugs: readonly Compared[], times: number): { text: string; isWorse: boolean } {
  const cells = ({ found, worlds, events }: Effort): string => `${found} of ${times} | ${worlds} | ${events}`;
  const all = (by: 'chance' | 'search'): Effort => bugs.map((bug) => bug[by]).reduce(sumOf, noEffort);
  const slow = bugs.filter(({ chance }) => chance.worlds > SLOW_WORLDS * times);
  const quicker = slow.filter(({ chance, search }) => search.found === times && 3 * search.events <= chance.events);
  const [chance, search] = [all('chance'), all('search')];
  const text = [
    '| bug | found by chance | worlds | events | found by search | worlds | events |',
    '|---|---|---|---|---|---|---|',
    ...bugs.map((bug) => `| ${bug.name} | ${cells(bug.chance)} | ${cells(bug.search)} |`),
    '',
    `Finds of all: ${chance.found} by chance, ${search.found} by search`,
    `Events of all: ${chance.events} by chance, ${search.events} by search`,
    `Of ${slow.length} bugs that take chance over ${SLOW_WORLDS} worlds, search finds ${quicker.length} with at most a third of the events`,
  ].join('\n');
  return { text, isWorse: search.events > chance.events };
}
