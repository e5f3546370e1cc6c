import { type Checker, fail, pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import type { Stage } from '../stage.ts';
import { watchForFailure } from './failed-for-good.ts';

test('a check that takes long is asked once while a run goes on, and a quick one each time', async () => {
  let nowMs = 0;
  let looks = 0;
  const asked: string[] = [];
  const taking = (name: string, tookMs: number): Checker => ({
    name,
    isFinalOnceFailed: true,
    check() {
      asked.push(name);
      nowMs += tookMs;
      return pass();
    },
  });
  const clock = {
    nowNs: () => nowMs * 1e6,
    async sleep() {
      looks += 1;
      if (looks > 3) throw new Error('the run is over');
    },
  };
  const stage = {
    experiment: { checks: [taking('slow', 1_500), taking('quick', 5)] },
    cluster: { clock },
    history: { soFar: () => ({ events: [] }) },
    rules: {},
    cut: new AbortController(),
  };
  await watchForFailure(stage as unknown as Stage, new AbortController().signal);

  expect(asked).toEqual(['slow', 'quick', 'quick', 'quick']);
  expect(stage.cut.signal.aborted).toBe(false);
});

test('a check of what nodes say, which comes late, has to fail twice in a row; then nothing more is asked for', async () => {
  const verdicts = [fail('one node was late', []), pass(), fail('for good', []), fail('for good', [])];
  const left = verdicts.values();
  const reading: Checker = {
    name: 'reading',
    isFinalOnceFailed: true,
    reads: ['vote'],
    check: () => left.next().value ?? pass(),
  };
  let stops = 0;
  const stage = {
    experiment: { checks: [reading] },
    cluster: { clock: { nowNs: () => 0, sleep: async () => undefined } },
    history: { soFar: () => ({ events: [] }) },
    rules: {},
    cut: new AbortController(),
    load: {
      async stop() {
        stops += 1;
      },
    },
  };
  await watchForFailure(stage as unknown as Stage, new AbortController().signal);

  expect(stage.cut.signal.reason).toMatchObject({ message: 'reading has failed for good' });
  expect([...left]).toEqual([]);
  expect(stops).toBe(1);
});
