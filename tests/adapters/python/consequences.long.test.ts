import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

async function run(tests: string, BUG: string, ...flags: readonly string[]) {
  const stores = flags.some((flag) => flag.endsWith('.yaml')) ? '' : 'postgres';
  return copyOf(await project('consequences', 'newest', `pytest -k ${tests}`, stores, { BUG })).run(...flags);
}

test.each([
  ['an unhandled duplicate', 'reader', ['races'], /POST \/readers gets 500/],
  ['an unhandled duplicate inside a 200', 'graphql', ['races'], /gets a server error inside a 200/],
  ['a lost update in a guessed function', 'guess', ['races'], /take_copy loses a concurrent update/],
  [
    'a leftover that a refusal has too',
    'loan',
    ['calls', 'usage.yaml'],
    /keeps its change of loans without that of lent/,
  ],
  ['a charge without a record', 'fee', ['calls', 'provider.yaml'], /\/charges, and nothing records that charge/],
  ['a task that gives up after a conflict', 'copies', ['races'], /add_copies loses a concurrent update/],
  ['a second deletion that hands out a cookie', 'use', ['races'], /succeed, and the data is right/],
  ['a second deletion that verifies a session', 'verify', ['races'], /succeed, and the data is right/],
  ['a second admission', 'scan', ['races'], /succeed, and the data is right/],
])('%s fails the run, and its twin passes', async (_, tests, flags, title) => {
  const [bug, twin] = [await run(tests, '1', ...flags), await run(tests, '', ...flags)];

  expect([bug.status, twin.status], bug.said + twin.said).toEqual([1, 0]);
  expect(bug.failures).toContainEqual(expect.objectContaining({ title: expect.stringMatching(title) }));
});

test.each([
  ['a task whose work the other run has done', 'retitle'],
  ['a task whose work waits in a table', 'reminder'],
  ['a second success that finds its row', 'wish'],
  ['an error that a fixed UUID causes in a serial order too', 'card'],
])('%s passes', async (_, tests) => {
  const { status, said, cases } = await run(tests, '', 'races');

  expect(status, said).toBe(0);
  expect(cases).not.toEqual([]);
});
