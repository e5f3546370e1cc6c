import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf, type Means, withOnly } from '../project.ts';
import { decoy } from './decoy.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

const guards = async (words: string, variables = {}, means: Means = 'sandbox') =>
  copyOf(withOnly(means, await project('guards', 'newest', `pytest ${words}`, 'postgres', variables)));

test('without a sandbox, cases touch nothing outside the run, and each refusal is named', async () => {
  const { port, seen } = await decoy();
  const { run } = await guards('test_refused.py', { DECOY_PORT: port }, 'adapters');

  const { said, endpoints, tests, failedInWorkers, leftOut } = await run('races');

  const others = Object.entries(endpoints).filter(([, outcome]) => outcome !== 'refused');
  expect([Object.keys(endpoints).length, others], said).toEqual([13, [[expect.stringContaining('udp'), 'passed']]]);
  expect(tests, said).toEqual({ passed: 13, failed: [], runs: 1 });
  expect(failedInWorkers, said).toEqual([]);
  for (const target of [
    `connection to 127.0.0.1:${port}`,
    `datagram to 127.0.0.1:${port}`,
    'payments.invalid:443',
    'process touch',
    'file old/notes.txt',
    'open.sqlite',
  ])
    expect.soft(leftOut).toContain(target);
  expect(seen.connections).toBe(0);
});

test('in a sandbox, cases may change any file, and their test finds it as it was', async () => {
  const { run } = await guards('test_refused.py -k write', { DECOY_PORT: '1' });

  const { said, endpoints, failedInWorkers } = await run('races');

  expect([Object.values(endpoints), failedInWorkers], said).toEqual([Array(3).fill('passed'), []]);
});

const native = async (variables = {}) =>
  copyOf(await project('guards', 'newest', 'pytest test_native.py', 'postgres,redis', variables));

test.each([[[]], [['--try']]])(
  'no request is repeated beside a native client with a database of its own %j',
  async (flags) => {
    const { port, seen } = await decoy();

    const { status, said } = await (await native({ DECOY_PORT: port })).run(...flags);

    expect(status, said).toBe(3);
    expect(said).toContain('no request was replayed');
    expect(seen.connections).toBe(1);
  },
);

test('a request that makes the first call to the database is tested', async () => {
  const ended = await (await native()).run('races');

  expect(ended, ended.said).toMatchObject({ status: 0, endpoints: { 'POST /visits': 'passed' } });
});

test('a test keeps its files, output, ports, timeouts and sitecustomize', async () => {
  const timeouts = '-p timeout -o faulthandler_timeout=3 -o faulthandler_exit_on_timeout=true';
  const { run } = await guards(`${timeouts} test_allowed.py test_timeouts.py`, { PYTHONPATH: 'own' });

  const { said, endpoints, tests, failedInWorkers } = await run('races');

  expect(Object.values(endpoints), said).toEqual(Array(6).fill('passed'));
  expect(tests, said).toEqual({ passed: 7, failed: [], runs: 1 });
  expect(failedInWorkers, said).toEqual([]);
});

function isAlive(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}

test.for([
  ['SIGINT', 'tool'],
  ['SIGKILL', 'tool'],
  ['SIGKILL', 'runner'],
  ['SIGKILL', 'snapshot'],
] as const)('after %s to the %s, a stuck fork and its file are gone', async ([signal, victim]) => {
  const { cwd, start } = await guards('test_stuck.py', {}, 'adapters');
  const { child, ended } = start('races');
  const file = join(cwd, 'pids');
  const pids = await vi.waitFor(() => readFileSync(file, 'utf8').split(' ').map(Number), { timeout: 120_000 });

  process.kill({ tool: child.pid, runner: pids[0], snapshot: pids[1] }[victim]!, signal);

  const { said } = await ended;
  await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  expect(existsSync(file), said).toBe(false);
});
