import type { RunClock } from '@qflow/core';
import { expect, test } from 'vitest';
import { until } from './until.ts';

function steppingClock(): RunClock {
  let nowNs = 0;
  return {
    nowNs: () => nowNs,
    async sleep(delayMs) {
      nowNs += delayMs * 1e6;
    },
  };
}

test.each([
  [0, true, 0],
  [25, true, 30],
  [105, true, 110],
  [111, false, 110],
])('a condition that holds from %i ms on gives %s after %i ms', async (fromMs, expected, tookMs) => {
  const clock = steppingClock();
  const held = await until(clock, async () => clock.nowNs() >= fromMs * 1e6, { withinMs: 100, everyMs: 10 });

  expect([held, clock.nowNs() / 1e6]).toEqual([expected, tookMs]);
});

test('an abort ends the wait with its reason, but does not hide a condition that holds', async () => {
  const polling = { withinMs: Infinity, signal: AbortSignal.abort(new Error('interrupted')) };

  await expect(until(steppingClock(), () => false, polling)).rejects.toThrow('interrupted');
  expect(await until(steppingClock(), () => true, polling)).toBe(true);
});
