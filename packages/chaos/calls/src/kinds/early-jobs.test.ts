import { expect, test } from 'vitest';
import { calls } from '../testing/shorthand.ts';
import { jobsBeforeCommitsIn } from './early-jobs.ts';

/** Each call starts at its place in the trace. */
const trace = calls('read results', 'begin', 'write results', 'commit', 'read results', 'POST /mails');

test.each([
  ['before its transaction', 0.5, ['commit']],
  ['inside its transaction', 2.5, ['commit']],
  ['after its commit', 3.5, []],
])('a job that is queued %s', (_, timeNs, commits) => {
  const jobs = jobsBeforeCommitsIn([{ kind: 'job', name: 'announce', frames: [], timeNs }], trace);

  expect(jobs.flatMap((job) => job.commits.map(({ shape }) => shape))).toEqual(commits);
});

test('a read from a replica is no job', () => {
  expect(jobsBeforeCommitsIn([{ kind: 'replica-read', timeNs: 0.5 }], trace)).toEqual([]);
});
