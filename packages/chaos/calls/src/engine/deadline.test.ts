import { expect, test } from 'vitest';
import { Deadline } from './deadline.ts';

test.each([
  [true, 45_000],
  [false, 75_000],
])('cases of 15 s in a minute (strict: %s) end after %i ms', async (isStrict, endMs) => {
  const clock = { nowMs: 0 };
  const deadline = new Deadline(
    clock,
    { results: [{ outcome: 'passed', cases: 1 }] },
    { budgetMs: () => 60_000, isStrict },
  );

  while (!deadline.isOver) await deadline.measure('case', async () => (clock.nowMs += 15_000));

  expect(clock.nowMs).toBe(endMs);
});
