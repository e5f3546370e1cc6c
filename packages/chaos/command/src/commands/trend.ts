import { resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { type ExperimentTrend, trendOf, trendParameters } from '@qflow/report';
import { readHistory } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { suggestion } from '@qflow/runner/terminal';
import { inShort } from './compare.ts';
import { tellStrange } from './history.ts';

export interface TrendFlags {
  readonly in: string;
  readonly json?: true;
}

const signs = { pass: '✓', fail: '✗', aborted: '■', inconclusive: '?', 'not-runnable': '–' } as const;
/** More verdicts than this do not fit beside the name. */
const shown = 30;

/** How the experiments of the last run's system went over time. @throws Misuse */
export function trend(names: readonly string[], flags: TrendFlags, io: Io): void {
  const { runs, strange } = readHistory(resolve(io.workingDirectory, flags.in));
  tellStrange(strange, io);
  const all = trendOf(runs.map(({ record }) => record));
  const known = all.map(({ id }) => id);
  for (const name of names) {
    if (known.some((id) => isMeant(id, name))) continue;
    throw new Misuse(
      name,
      `the runs of the latest system in ${flags.in} have no experiment or suite "${name}"${suggestion(name, known)}`,
    );
  }
  const chosen = names.length === 0 ? all : all.filter(({ id }) => names.some((name) => isMeant(id, name)));
  if (flags.json === true) {
    io.out(`${JSON.stringify({ parameters: trendParameters, experiments: chosen }, undefined, 2)}\n`);
    return;
  }
  if (chosen.length === 0) {
    io.out(`No run was kept in ${flags.in}.\n`);
    return;
  }
  const width = Math.max(...chosen.map(({ id }) => id.length));
  for (const each of chosen) {
    const verdicts = each.verdicts
      .slice(-shown)
      .map(({ verdict }) => signs[verdict])
      .join('');
    io.out(`${each.id.padEnd(width)}  ${verdicts}${findingOf(each)}\n`);
  }
  const redefined = new Set(chosen.flatMap((each) => each.redefined));
  if (redefined.size > 0)
    io.out(`Left out, since they have another definition: earlier figures of ${[...redefined].join(', ')}\n`);
  const { recent, before, alpha } = trendParameters;
  io.out(
    `Worse: exact one-sided rank-sum test of the last ${recent} runs against up to ${before} before them, with Holm's correction, α = ${alpha}.\nCompared are runs of one system, environment and settings.\n`,
  );
}

const isMeant = (id: string, name: string): boolean => id === name || id.startsWith(`${name}/`);

function findingOf({ worse, flaky }: ExperimentTrend): string {
  const found = worse.map(({ what, before, later, probability }) => {
    const [was, is] =
      what === 'failures'
        ? [`${Math.round(before * 100)} %`, `${Math.round(later * 100)} %`]
        : [inShort(before), inShort(later)];
    return `worse: ${what} ${was} → ${is} (p = ${inShort(probability)})`;
  });
  if (flaky !== null)
    found.push(
      `flaky: failed ${flaky.failed} of ${flaky.runs} runs of one build, earlier or later alike (p = ${inShort(flaky.probability)})`,
    );
  return found.length === 0 ? '' : `  ${found.join('; ')}`;
}
