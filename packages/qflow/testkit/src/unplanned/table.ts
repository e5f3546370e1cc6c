import { anythingAtOnce } from '@qflow/plugin';
import type { UnplannedBug } from './bug.ts';
import { sets } from './bugs.ts';
import { type Effects, type Find, standingOf } from './effects.ts';

export const inWords = ({ seed, reason }: Find): string =>
  `${anythingAtOnce.name}, seed ${seed}: ${reason.replace(/\s+/g, ' ')}`;

/** A row for each bug, and the totals. */
export function tableOf(bugs: readonly UnplannedBug[], runs: number, effects: Effects): string {
  const standings = new Map(bugs.map((bug) => [bug, standingOf(bug.name, runs, effects)]));
  const rows = [...standings].map(
    ([{ part, name }, { tried, reached, changed, worse, find }]) =>
      `| ${[part, name, tried, reached, changed, worse, find === null ? '–' : inWords(find)].join(' | ')} |`,
  );
  const share = (some: readonly UnplannedBug[]): string => {
    const chosen = some.flatMap((bug) => standings.get(bug) ?? []);
    return `${chosen.filter(({ find }) => find !== null).length} of ${chosen.length}`;
  };
  return [
    '| part | bug | scenarios tried | ran its function | went another way | passed no more | found by |',
    '|---|---|---|---|---|---|---|',
    ...rows,
    '',
    `${share(bugs)} found within ${runs} runs each`,
    ...Object.entries(sets).map(([name, set]) => `${share(set)} of the ${name} set`),
  ].join('\n');
}
