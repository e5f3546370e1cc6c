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

test('cases that have failed end early, and a failure of the last case still gets time for its fix', async () => {
  const clock = { nowMs: 0 };
  const results = [{ outcome: 'passed', cases: 1 } as const];
  const deadline = new Deadline(clock, { results }, { budgetMs: () => 60_000, isStrict: true });
  await deadline.measure('case', async () => (clock.nowMs += 1_000));

  clock.nowMs = 45_000;
  expect([deadline.cuts(true), deadline.cuts(true, true)]).toEqual([false, true]);
  clock.nowMs = 50_000;
  const hasTime = deadline.beginFixes();
  expect([57_000, 59_000].map((nowMs) => Object.assign(clock, { nowMs }) && hasTime())).toEqual([true, false]);
});
