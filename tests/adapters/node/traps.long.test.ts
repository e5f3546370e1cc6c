import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf, withOnly } from '../project.ts';
import { outside } from './outside.ts';
import { endpoint, shop } from './shop.ts';

vi.setConfig({ testTimeout: 600_000 });

function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

test.each([20, 24] as const)(
  'without a sandbox, only the request of the test has effects outside the run, on Node.js %i',
  async (node) => {
    const { received, variables } = await outside();
    const { cwd, run } = copyOf(
      withOnly('adapters', await shop('node --test traps/guards.spec.js', { node, variables })),
    );
    for (const name of ['old.txt', 'old.log']) writeFileSync(join(cwd, name), '');
    for (const name of ['drafts/a', 'drafts/b']) mkdirSync(join(cwd, name), { recursive: true });

    const { said, tests, endpoints, failures, leftOut } = await run('races', '--jobs', '1');

    // The guard stays on after a pause, so only the first run, which has none, reaches the outside.
    expect({ tests, failures }, said).toEqual({ tests: { passed: 12, failed: [], runs: 1 }, failures: [] });
    expect(endpoints, said).toMatchObject({ [endpoint('log')]: 'passed', [endpoint('young')]: 'passed' });
    expect(received).toEqual(['/fetch', 'bytes', '/kept', 'datagram']);
    const texts = ['old.txt', 'old.log', 'young.txt'].map((name) => readFileSync(join(cwd, name), 'utf8'));
    // Only the test itself leaves a draft and an upload: in the first run, and in the two rounds of a worker.
    expect(texts, said).toEqual(['shell\nappend\nstream\n', 'log\n', expect.stringMatching(/^(draft\n)?$/)]);
    expect(readdirSync(join(cwd, 'uploads/cards')).length).toBeLessThanOrEqual(3);
    for (const name of [...Object.values(variables), 'echo', 'mkdir', 'old.txt', 'drafts/b', 'SQLite'])
      expect(leftOut, said).toContain(name);
  },
);

test('mock servers, nock, msw, concurrent requests and NODE_OPTIONS work as without the tool', async () => {
  const project = await shop('node --test traps/requests.spec.js', { variables: { NODE_OPTIONS: '--title=shop' } });

  const { failedInWorkers, said, tests, endpoints, leftOut } = await copyOf(project).run('races');

  const sound = ['bank', 'together', 'msw', 'nock-redeem'].map((name) => [endpoint(name), 'passed']);
  expect(endpoints, said).toEqual({
    ...Object.fromEntries(sound),
    'GET /links/{id}': 'passed',
    [endpoint('nock-spend')]: 'failed',
  });
  expect(tests, said).toEqual({ passed: 7, failed: [], runs: 1 });
  expect(failedInWorkers, said).toEqual([]);
  expect(leftOut).toContain('(nock)');
});

test('an uncaught error is a finding unless the application handles it, and the tests outlive it and a leak', async () => {
  const { failedInWorkers, said, tests, endpoints } = await copyOf(
    await shop('node --test traps/errors.spec.js'),
  ).run();

  expect(endpoints, said).toMatchObject({ [endpoint('uncaught')]: 'failed', [endpoint('handled')]: 'passed' });
  expect(tests, said).toEqual({ passed: 3, failed: [], runs: 1 });
  expect(failedInWorkers, said).toEqual([]);
});

test.each(['required', 'imported', 'fastify', 'nest'])(
  'a rate limit counts the test, and no case: %s',
  async (LIMIT) => {
    const project = await shop('node --test traps/limits.spec.js', { packages: 'limits', variables: { LIMIT } });

    const { failedInWorkers, said, status, tests, leftOut } = await copyOf(project).run('races');

    expect({ status, tests }, said).toEqual({ status: 0, tests: { passed: 1, failed: [], runs: 1 } });
    expect(failedInWorkers, said).toEqual([]);
    expect(leftOut).toContain('the rate limit');
  },
);

test.each([
  ['driver', 'postgres', /add redis to --with/],
  ['bytes', 'redis', /127\.0\.0\.1:\d+/],
  ['postgres-tls', 'postgres', /TLS/],
  ['mysql-tls', 'mysql', /TLS/],
  ['redis-tls', 'redis', /TLS/],
  ['sqlite', 'postgres', /SQLite/],
  ['pglite', 'postgres', /use PGlite/],
  ['misfit', 'redis', /koa 99\.0\.0 .* a tested version \(koa 3\.0/],
])('the run stops with its reason, and no byte leaves: %s', async (way, stores, reason) => {
  const { received, variables } = await outside();
  const packages = way === 'pglite' ? 'next' : 'newest';

  const { status, said } = await copyOf(
    await shop(`node traps/stops.js ${way}`, { node: 24, packages, stores, variables }),
  ).run();

  expect(said).toMatch(reason);
  expect(status, said).toBeGreaterThan(1);
  expect(received).toEqual([]);
});

test.each(['SIGINT', 'SIGKILL'] as const)(
  'after %s in a pause, no process and no file of a case is left',
  async (signal) => {
    const { cwd, start } = copyOf(withOnly('adapters', await shop('node --test traps/stuck.spec.js')));
    const { child } = start();
    const file = join(cwd, 'pids');
    await expect.poll(() => readFileSync(file, 'utf8'), { timeout: 300_000 }).toContain(' ');
    const pids = readFileSync(file, 'utf8').split(' ');

    child.kill(signal);

    await expect.poll(() => pids.filter(isRunning)).toEqual([]);
    expect(existsSync(file)).toBe(false);
  },
);
