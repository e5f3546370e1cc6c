import { groupBy } from '@qflow/core';
import type { RunReport } from '@qflow/runner';
import { verdictsOf } from '../loop/summary.ts';
import type { Regression } from './regressions.ts';
import type { Saved } from './saved.ts';
import type { Group } from './tally.ts';

type Counts = Readonly<Record<string, number>>;
type NotPassed = Omit<Group, 'first'> &
  Saved & { readonly firstSeed: number; readonly outcome: { readonly reason: string } };

/** The part of `seeds.json` that is printed. */
interface Summary {
  readonly verdicts: Counts;
  readonly notPassed: readonly NotPassed[];
  readonly suffered: Counts;
  readonly marks: Counts;
}

/** What all the runs came to, for people. */
export function printed({ verdicts, notPassed: groups, suffered, marks }: Summary): string {
  const lines = ['', `Verdicts: ${verdictsOf(verdicts)}`];
  if (groups.length > 0) lines.push('', 'What did not pass, by experiment and cause, with the first seed of each:');
  for (const group of groups) lines.push(...linesOf(group));

  const counted = (counts: Iterable<readonly [string, number]>): string =>
    [...counts].map(([name, count]) => `${name} ${count}`).join(', ') || 'none';
  const reached = Object.entries(marks).filter(([, count]) => count > 0);
  const never = Object.entries(marks)
    .filter(([, count]) => count === 0)
    .map(([name]) => name);
  lines.push(
    '',
    `Faults, and in how many runs: ${counted(Object.entries(suffered))}`,
    '',
    `Marks reached: ${counted(reached)}`,
  );
  if (never.length > 0) lines.push(`Never reached: ${never.join(', ')}`);
  return `${lines.join('\n')}\n`;
}

function linesOf({
  experiment,
  verdict,
  cause,
  count,
  firstSeed: seed,
  outcome,
  replay,
  shrunk,
}: NotPassed): readonly string[] {
  return [
    `${verdict.padEnd(12)} ${experiment}: ${cause}, ${count} ${count === 1 ? 'seed' : 'seeds'}, first ${seed}`,
    `             ${outcome.reason.replace(/\s+/g, ' ')}`,
    `             replay: ${replay}`,
    ...(shrunk === undefined ? [] : shrunk.lines.map((line) => `             ${line}`)),
  ];
}

/** What got worse since the other build, each with the command that shows it. */
export function printedRegressions(
  regressions: readonly Regression[],
  runs: number,
  uncompared: readonly Pick<RunReport, 'file'>[],
): string {
  const [lost] = uncompared;
  const open =
    lost === undefined
      ? ''
      : `\nThe other build was lost in ${uncompared.length} of ${runs} runs, which compare with nothing; the first is ` +
        `${lost.file.experiment}, seed ${lost.file.seed}: ${lost.file.outcome.reason}\n`;
  const compared = runs - uncompared.length;
  if (regressions.length === 0) return `${open}\nNothing got worse than with the other build in ${compared} runs.\n`;
  const alike = groupBy(regressions, ({ experiment, what }) => `${experiment}: ${what}`);
  const lines = [...alike].flatMap(([key, group]) => {
    const first = group.reduce((least, one) => (one.seed < least.seed ? one : least));
    return [
      `worse        ${key}, ${group.length} ${group.length === 1 ? 'seed' : 'seeds'}, first ${first.seed}`,
      `             replay: ${first.replay}`,
    ];
  });
  return [open, 'Worse than with the other build:', ...lines, ''].join('\n');
}
