import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type ChaosTestResults, categoriesOf, wasInjected } from '@qflow/core';
import { type Figure, quantile } from './figure.ts';

const root = join(import.meta.dirname, '../..');

const applications = [
  { name: 'race example', folder: 'examples/race', program: 'node', names: [], share: 1 / 2 },
  {
    name: 'MLflow',
    folder: 'examples/public/mlflow',
    program: 'mlflow',
    names: ['races/batch', 'calls/batch'],
    share: 1 / 5,
  },
];

interface HistoryLine {
  readonly type: string;
  readonly time: number;
  readonly process?: number | string;
  readonly f?: string;
  readonly event?: string;
}

const median = (values: readonly number[]): number => quantile(values, 0.5);

/** `races` and `calls` on written operations, in turns with the built checkout that BASELINE names. MLflow has to be in PATH. */
export async function operations(): Promise<Figure[]> {
  const { BASELINE, ROUNDS = '3' } = process.env;
  const builds = Object.entries({ 'this build': root, ...(BASELINE && { baseline: resolve(BASELINE) }) });
  return applications.flatMap(({ name, folder, program, names, share }): Figure[] => {
    if (spawnSync('which', [program]).status !== 0) {
      console.error(`${name} is left out: ${folder}/chaos.yaml says how to install it.`);
      return [];
    }
    const rounds = Array.from({ length: Number(ROUNDS) }, () => builds.map(([, build]) => run(build, folder, names)));
    const samples = rounds.length;
    const figures = builds.flatMap(([label], place): Figure[] => {
      const runs = rounds.map((round) => round[place]!);
      const ratios = runs.flatMap((one) => one.ratios);
      const note = runs
        .map(({ tookS, cases, code }) => `${tookS.toFixed(1)} s, ${cases} cases, exit code ${code}`)
        .join('; ');
      return [
        { what: `${name}, ${label}`, measured: median(runs.map(({ tookS }) => tookS)), unit: 's', samples, note },
        {
          what: `${name}, ${label}: median case over its limit`,
          measured: median(ratios),
          unit: '×',
          samples: ratios.length,
          reach: { bound: 3, side: 'at most' },
        },
      ];
    });
    if (builds.length === 1) return figures;
    const measured = median(rounds.map(([own, other]) => own!.tookS / other!.tookS));
    return [
      ...figures,
      {
        what: `${name}, this build over the baseline`,
        measured,
        unit: '×',
        samples,
        reach: { bound: share, side: 'at most' },
      },
    ];
  });
}

function run(build: string, folder: string, names: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'operations-'));
  try {
    const main = join(build, 'packages/chaos/command/dist/main.js');
    const words = [main, 'run', ...names, '--config', join(root, folder, 'chaos.yaml'), '--out=out'];
    const beganMs = performance.now();
    const { status: code, output } = spawnSync(process.execPath, words, {
      cwd,
      env: { ...process.env, XDG_STATE_HOME: cwd, FIXED: '1' },
    });
    const tookS = (performance.now() - beganMs) / 1_000;
    if (code !== 0 && code !== 1) throw new Error(`a run has no verdict: ${output.join('')}`);
    const result: ChaosTestResults = JSON.parse(readFileSync(join(cwd, 'out/result.json'), 'utf8'));
    const details = categoriesOf(result).flatMap((category) => category.details);
    const linesOf = (id: string) =>
      readFileSync(join(cwd, 'out', id, 'history.jsonl'), 'utf8')
        .trim()
        .split('\n');
    return {
      tookS,
      code,
      cases: details.flatMap(({ cases = [] }) => cases.filter(wasInjected)).length,
      ratios: details.flatMap(({ id }) => ratiosIn(linesOf(id).map((line) => JSON.parse(line)))),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/**
 * The time from the end of one case to the end of the next, over its limit. That is the sum of its requests, each with the median
 * time that its operation took before the first case, when nothing was held or failed.
 */
function ratiosIn(history: readonly HistoryLine[]): readonly number[] {
  const plainNs = new Map<unknown, number[]>();
  const sentNs = new Map<unknown, number>();
  const ratios: number[] = [];
  let lastCaseNs: number | undefined;
  let limitNs = 0;
  for (const { type, time, process, f, event } of history) {
    if (event === 'case') {
      if (limitNs > 0) ratios.push((time - lastCaseNs!) / limitNs);
      [lastCaseNs, limitNs] = [time, 0];
    } else if (type === 'invoke') {
      sentNs.set(process, time);
      if (lastCaseNs !== undefined) limitNs += median(plainNs.get(f) ?? [0]);
    } else if (type === 'ok' && lastCaseNs === undefined) {
      plainNs.set(f, [...(plainNs.get(f) ?? []), time - sentNs.get(process)!]);
    }
  }
  return ratios;
}
