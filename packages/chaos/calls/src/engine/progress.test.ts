import { expect, test, vi } from 'vitest';
import type { Job } from '../plan/jobs.ts';
import { Progress } from './progress.ts';

const jobOf = (title: string, hasOwnCases = true) => ({ path: { title }, at: { place: 0 }, hasOwnCases }) as Job;

function progressOf(jobs: readonly Job[]) {
  const run = { onCase: vi.fn(), tell: vi.fn() };
  const progress = new Progress(run);
  progress.expect(jobs, () => 1_000);
  return { progress, run };
}

test('the total counts the paths that are still to be planned, and no job that has only pairs', () => {
  const job = jobOf('POST /a');
  const { progress, run } = progressOf([job, jobOf('POST /b'), jobOf('POST /c', false)]);
  progress.unplanned = 3;

  progress.start(job);
  progress.end(job, 'passed: POST /a');

  expect(run.tell.mock.calls).toEqual([['[1/5] passed: POST /a', 'detail']]);
});

test('a job that was broken off does not count as done', () => {
  const job = jobOf('POST /a');
  const { progress, run } = progressOf([job]);

  progress.start(job);
  progress.end(job, undefined);
  progress.start(job);

  expect(run.tell).not.toHaveBeenCalled();
  expect(run.onCase).toHaveBeenLastCalledWith('POST /a', 0, 1, expect.any(Number));
});

test('two jobs of one path may run at once', () => {
  const jobs = [jobOf('POST /a'), jobOf('POST /a', false)];
  const { progress, run } = progressOf(jobs);

  for (const job of jobs) progress.start(job);
  for (const job of jobs) progress.end(job, 'passed: POST /a');

  expect(run.onCase).toHaveBeenLastCalledWith('', 1, 1, 0);
});
