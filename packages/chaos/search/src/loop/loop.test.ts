import type { ChaosVerdict } from '@qflow/core';
import { expect, test } from 'vitest';
import { runAll } from './loop.ts';
import { Summary } from './summary.ts';

type Run = { readonly seed: number; readonly verdict: ChaosVerdict };

/** One seed for each verdict, from the highest down. Null stands for a run that is cut short. */
async function summaryOf(verdicts: readonly (ChaosVerdict | null)[], { width = 1, stopsAtFailure = false } = {}) {
  const left = verdicts.map((verdict, index) => ({ seed: verdicts.length - index, verdict }));
  const summary = new Summary<Run>(({ seed, verdict }) => ({
    verdict,
    isFailure: verdict === 'fail',
    group: verdict === 'pass' ? null : verdict,
    rank: seed,
  }));
  await runAll({
    source: { next: () => left.shift() ?? null, learn: () => undefined },
    executor: { width, run: async ({ seed, verdict }) => verdict && { seed, verdict } },
    summary,
    stopsAtFailure,
    ended: () => undefined,
  });
  return summary;
}

const calm = { signal: new AbortController().signal, isHalted: false, hasResidue: false, strict: false };

test('the lowest seed stands for the runs that ended alike, whenever it ran', async () => {
  const summary = await summaryOf(['fail', 'pass', 'fail', 'pass'], { width: 3 });

  expect(summary).toMatchObject({ runs: 4, alike: [{ first: { seed: 2 }, count: 2 }] });
});

test('after a failure no run starts, and those under way still count', async () => {
  expect(await summaryOf(['fail', 'pass', 'pass', 'pass'], { width: 2, stopsAtFailure: true })).toMatchObject({
    runs: 2,
  });
});

test('a run that is cut short counts for nothing, and no run at all is no pass', async () => {
  const summary = await summaryOf([null, 'pass']);

  expect([summary.runs, summary.exitCode(calm)]).toEqual([0, 3]);
});

test('only the excused verdict is left out of the exit code, and a halt outweighs a failure', async () => {
  const [open, failed] = [await summaryOf(['pass', 'inconclusive']), await summaryOf(['fail', 'inconclusive'])];
  const excusing = { ...calm, excused: 'inconclusive' } as const;

  expect([open.exitCode(calm), open.exitCode(excusing), failed.exitCode(excusing)]).toEqual([3, 0, 1]);
  expect(failed.exitCode({ ...calm, isHalted: true })).toBe(4);
});
