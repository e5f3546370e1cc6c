import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Checker, fail, noLostWrites } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
import { afterAll, expect, test, vi } from 'vitest';
import { chaosTest } from './chaos-test.ts';

const place = mkdtempSync(join(tmpdir(), 'chaos-test-'));
afterAll(() => rmSync(place, { recursive: true }));

const asked = (name: string, checks: readonly Checker[], workload = register()) =>
  chaosTest({
    target: 'qflow',
    environment: 'simulation',
    seed: 1,
    out: join(place, name),
    experiments: [
      experiment({
        name: `nodes/${name}`,
        question: 'Is it?',
        expectation: 'It is.',
        cluster: { nodes: 4 },
        workload,
        timeline: [at(seconds(0.5), crash({ nodes: 'leader' }), { lastsMs: seconds(0.5) })],
        recovery: { withinMs: seconds(10) },
        checks,
      }),
    ],
  });

test('is a test of its own, which passes where the experiment does', asked('sound', [noLostWrites()]));

test('fails with the reason, and with what repeats it', async () => {
  const never: Checker = { name: 'never', check: () => fail('nothing ever holds', []) };

  await expect(asked('broken', [never])()).rejects.toThrow(
    /^nodes\/broken: fail: never: nothing ever holds\n {2}again: qflow-chaos run nodes\/broken .*--seed 1/,
  );
});

test('is skipped where nothing can be run', async () => {
  const skip = vi.fn();
  await asked('unheard', [noLostWrites()], { ...register(), name: 'unheard' })({ skip });

  expect(skip).toHaveBeenCalledWith(expect.stringContaining('The workload "unheard" is not one that'));
});
