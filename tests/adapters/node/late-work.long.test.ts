import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { runLateWork } from './late-work.ts';
import { outside } from './outside.ts';
import { shop } from './shop.ts';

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

test('a handler of "exit" writes only the receipt of the test to an old file', async () => {
  const { said, status, written } = await runLateWork('exit', 'node --test');

  expect([status, written], said).toEqual([0, 'receipt\n']);
});

test.each([
  ['timer', ['127.0.0.1'], ['/receipt'], ''],
  [
    'every-way',
    ['127.0.0.1', 'old.txt', 'old.log', 'child process sh'],
    ['/receipt', 'datagram'],
    'receipt\n'.repeat(3),
  ],
])(
  'the work of cases stays refused although no test notices, and the result names it: %s',
  async (way, names, ...ofTest) => {
    const { said, status, tests, received, written, leftOut } = await runLateWork(way, 'node --test');

    expect([status, tests?.runs, received.toSorted(), written], said).toEqual([0, 1, ...ofTest]);
    for (const name of names) expect(leftOut).toMatch(new RegExp(`${name}\\S* after cases`));
  },
);

test('a timer that sends metrics during cases leaves no path untested, and its datagrams are dropped', async () => {
  const { said, status, received, leftOut } = await runLateWork('metrics', 'node --test');

  expect([status, received], said).toEqual([0, []]);
  expect(leftOut).toContain('the datagram to 127.0.0.1');
});

test('a later test may repeat the set-up that came before the first request', async () => {
  const { said, status, tests, received, written } = await runLateWork('set-up', 'node --test');

  expect([status, tests?.runs], said).toEqual([0, 1]);
  // Both tests run in the first stage, and once more in one worker.
  expect([received, written]).toEqual([Array(4).fill('/set-up'), 'set-up\n'.repeat(4)]);
});

test('the next file of Jest has a memory of its own, and may call out', async () => {
  const { said, status, tests, received } = await runLateWork('none', 'jest late/other.spec.js');

  expect([status, tests, received], said).toEqual([0, { passed: 3, failed: [], runs: 1 }, ['/other']]);
});

test('tests that each call out get their cases in new processes, and their host gets each call twice at most', async () => {
  const { received, variables } = await outside();

  const { said, status } = await copyOf(await shop('node --test late/each-test.spec.js', { variables })).run('races');

  expect(status, said).toBe(0);
  expect(received.toSorted()).toEqual(
    ['first', 'fourth', 'second', 'third'].flatMap((name) => [`/${name}`, `/${name}`]),
  );
});
