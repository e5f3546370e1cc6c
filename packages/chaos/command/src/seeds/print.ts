import type { ChaosVerdict } from '@qflow/core';
import type { RunReport } from '../runs/one-run.ts';
import type { Regression } from './regressions.ts';
import type { Saved } from './saved.ts';
import type { Group, Tally } from './tally.ts';

const inOrder: readonly ChaosVerdict[] = ['pass', 'fail', 'aborted', 'inconclusive', 'not-runnable'];

/** Verdict counts in one line. */
export function verdictsOf(tally: Tally): string {
  const counted = inOrder.filter((verdict) => tally.count(verdict) > 0);
  return counted.map((verdict) => `${tally.count(verdict)} ${verdict}`).join(', ') || 'no run ended';
}

/** What all the runs came to, for people. */
export function printed(tally: Tally, saved: ReadonlyMap<Group, Saved>): string {
  const lines = ['', `Verdicts: ${verdictsOf(tally)}`];
  const groups = tally.groups();
  if (groups.length > 0) lines.push('', 'What did not pass, by experiment and cause, with the first seed of each:');
  for (const group of groups) lines.push(...linesOf(group, saved.get(group)));

  const counted = (counts: Iterable<readonly [string, number]>): string =>
    [...counts].map(([name, count]) => `${name} ${count}`).join(', ') || 'none';
  const reached = [...tally.marks].filter(([, count]) => count > 0);
  const never = [...tally.marks].filter(([, count]) => count === 0).map(([name]) => name);
  lines.push('', `Harm, and in how many runs: ${counted(tally.suffered)}`, '', `Marks reached: ${counted(reached)}`);
  if (never.length > 0) lines.push(`Never reached: ${never.join(', ')}`);
  return `${lines.join('\n')}\n`;
}

function linesOf({ experiment, verdict, cause, count, first }: Group, saved: Saved | undefined): readonly string[] {
  const { seed, outcome } = first.file;
  return [
    `${verdict.padEnd(12)} ${experiment}: ${cause}, ${count} ${count === 1 ? 'seed' : 'seeds'}, first ${seed}`,
    `             ${outcome.reason.replace(/\s+/g, ' ')}`,
    ...(saved === undefined ? [] : [`             replay: ${saved.replay}`]),
    ...(saved?.shrunk === undefined ? [] : saved.shrunk.lines.map((line) => `             ${line}`)),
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
  const alike = new Map<string, Regression[]>();
  for (const one of regressions) {
    const key = `${one.experiment}: ${one.what}`;
    alike.set(key, [...(alike.get(key) ?? []), one]);
  }
  const lines = [...alike].flatMap(([key, group]) => {
    const first = group.reduce((least, one) => (one.seed < least.seed ? one : least));
    return [
      `worse        ${key}, ${group.length} ${group.length === 1 ? 'seed' : 'seeds'}, first ${first.seed}`,
      `             replay: ${first.replay}`,
    ];
  });
  return [open, 'Worse than with the other build:', ...lines, ''].join('\n');
}
