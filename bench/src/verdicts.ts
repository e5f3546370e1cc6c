import type { ExperimentResult } from '@qflow/core';
import { type Figure, quantile } from './figure.ts';
import { type RepeatedRuns, repeatedRuns } from './repeated-runs.ts';

const quickSet = { what: 'quick set', chosen: ['--quick'] } as const;
const nodeSuite = { what: 'node suite', chosen: ['nodes'] } as const;

/** Verdicts on an engine that is sound: each `fail` is false. */
export async function verdicts(): Promise<Figure[]> {
  const alone = { ...quickSet, runs: 20, busy: 0, firstSeed: 1 };
  const besideBusy = { ...quickSet, runs: 10, busy: 2, firstSeed: 21 };
  return [falseVerdicts(alone, await repeatedRuns(alone)), falseVerdicts(besideBusy, await repeatedRuns(besideBusy))];
}

/** The same over all experiments on nodes, and how long they take. */
export async function nodeVerdicts(): Promise<Figure[]> {
  const alone = { ...nodeSuite, runs: 7, busy: 0, firstSeed: 1 };
  const besideBusy = { ...nodeSuite, runs: 3, busy: 2, firstSeed: 8 };
  const results = await repeatedRuns(alone);
  const resultsBesideBusy = await repeatedRuns(besideBusy);
  const isLong = ({ id }: ExperimentResult): boolean => id === 'nodes/recovery-time-analysis';
  return [
    falseVerdicts(alone, results),
    falseVerdicts(besideBusy, resultsBesideBusy),
    duration('nine of the ten experiments', 110, results, (one) => !isLong(one)),
    duration('`nodes/recovery-time-analysis`', 60, results, isLong),
  ];
}

function falseVerdicts({ what, runs, busy }: RepeatedRuns, results: readonly ExperimentResult[][]): Figure {
  const found = results.flat().map(({ verdict }) => verdict);
  const count = (wanted: ExperimentResult['verdict']): number => found.filter((verdict) => verdict === wanted).length;
  const beside = busy === 0 ? '' : `, ${busy} busy processes beside`;
  return {
    what: `${what}${beside}: false verdicts in ${runs} runs`,
    measured: count('fail'),
    unit: 'verdicts',
    reach: { bound: 0, side: 'at most' },
    samples: found.length,
    note: `${count('pass')} pass, ${count('inconclusive')} inconclusive, ${count('aborted')} aborted`,
  };
}

function duration(
  what: string,
  bound: number,
  results: readonly ExperimentResult[][],
  isMeant: (result: ExperimentResult) => boolean,
): Figure {
  const seconds = results.map((details) =>
    details.filter(isMeant).reduce((sum, { durationMs }) => sum + durationMs / 1_000, 0),
  );
  return {
    what: `${what}, from deploying to the verdict (median)`,
    measured: quantile(seconds, 0.5),
    unit: 's',
    reach: { bound, side: 'at most' },
    samples: seconds.length,
    note: `slowest ${Math.max(...seconds).toFixed(0)} s`,
  };
}
