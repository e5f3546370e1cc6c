import { expect, test, vi } from 'vitest';
import { runLateWork } from './late-work.ts';

vi.setConfig({ testTimeout: 600_000 });

test.each([
  ['a hook', 'hook', 'jest'],
  ['a hook', 'hook', 'vitest run --globals'],
  ['a hook', 'hook', 'mocha'],
  ['the request of a later test', 'request', 'node --test'],
  ['a retry without end', 'retry', 'node --test'],
])('%s sends only the receipt of the test, in a run without cases (%s, %s)', async (_, way, runner) => {
  const { said, tests, failures, received } = await runLateWork(way, runner);

  expect({ tests, failures }, said).toEqual({ tests: { passed: 2, failed: [], runs: 1 }, failures: [] });
  expect(received).toEqual(['/receipt']);
});

test.each(['sandbox', 'adapters'] as const)(
  'a handler of "exit" writes only the receipt of the test to an old file (%s)',
  async (means) => {
    const { said, status, written } = await runLateWork('exit', 'node --test', {}, means);

    expect([status, written], said).toEqual([0, 'receipt\n']);
  },
);

test.each([
  ['timer', [], ['/receipt'], ''],
  ['every-way', ['old.txt', 'old.log', 'child process sh'], ['/receipt', 'datagram'], 'receipt\n'.repeat(3)],
])(
  'without a sandbox, the work of cases stays refused although no test notices, and the result names it: %s',
  async (way, names, ...ofTest) => {
    const { said, status, tests, received, written, leftOut } = await runLateWork(way, 'node --test', {}, 'adapters');

    expect([status, tests?.runs, received.toSorted(), written], said).toEqual([0, 1, ...ofTest]);
    expect(leftOut).toMatch(/the connection to localhost:\d+ in workers/);
    for (const name of names) expect(leftOut).toMatch(new RegExp(`${name}\\S* after cases`));
  },
);

test('a timer that sends metrics during cases leaves no path untested, and its datagrams are dropped', async () => {
  const { said, status, received, leftOut } = await runLateWork('metrics', 'node --test');

  expect([status, received], said).toEqual([0, []]);
  expect(leftOut).toContain('the datagram to 127.0.0.1');
});

test('in a sandbox, no way of late work reaches the outside', async () => {
  const { said, status, received, written } = await runLateWork('every-way', 'node --test');

  expect([status, received.toSorted(), written], said).toEqual([0, ['/receipt', 'datagram'], 'receipt\n'.repeat(3)]);
});

test('without a sandbox, a later test may repeat the command that came before the first request', async () => {
  const { said, status, failedInWorkers, leftOut } = await runLateWork('set-up', 'node --test', {}, 'adapters');

  expect([status, failedInWorkers], said).toEqual([0, []]);
  expect(leftOut).not.toContain('after cases');
});

test('a thread with variables of its own sends only the receipt of the test', async () => {
  const { said, status, received } = await runLateWork('thread', 'node --test', {}, 'adapters');

  expect([status, received], said).toEqual([0, ['/receipt']]);
});
