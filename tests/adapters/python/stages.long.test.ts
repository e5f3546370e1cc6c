import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf, type Means, withOnly } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const [SELL, LIKE] = ['POST /events/{id}/sell', 'POST /events/{id}/like'];
const verdicts = { [SELL]: 'failed', [LIKE]: 'passed' };

const stages = async (words: string, variables = {}, means: Means = 'sandbox') =>
  copyOf(withOnly(means, await project('stages', 'newest', `pytest ${words}`, 'postgres', variables)));

async function freePort(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return String(port);
}

test('fifty equal tests run once, a worker repeats one of them, and `again` runs only that one, in its sandbox', async () => {
  const { cwd, run, again } = await stages('-k many');
  const runs = () => readFileSync(join(cwd, 'runs.log'), 'utf8').split('\n').length - 1;

  const { said, endpoints, failures, out } = await run('races');
  expect([endpoints, runs()], said).toEqual([{ [SELL]: 'failed' }, 50]);
  // A worker counts its runs in a copy of that file.
  const ofWorker = readFileSync(join(out, 'races/tests/deployment/logs/worker.log'), 'utf8');
  expect(ofWorker.match(/\d+ passed/g)).toEqual(['1 passed']);

  const repeated = again(failures[0]!.id);
  expect([repeated.status, runs()], repeated.said).toEqual([1, 50]);
  expect(repeated.said).toContain('Failed: 1 wrong data');
});

test('--try prints the plan, and keeps the log of the tests', async () => {
  const { said, status, out } = await (await stages('-k many')).run('--try');

  expect(said).toMatch(/sell {2}about \d+ cases in .*test_many\[0\].*\nExpected: about/);
  expect([status, readFileSync(join(out, 'trial/logs/tests.log'), 'utf8')]).toEqual([
    0,
    expect.stringContaining('50 passed'),
  ]);
});

test('a test that writes without a request is named, and changes no exit code', async () => {
  const { said, status, tests } = await (await stages('test_requests.py::test_direct test_shared.py::test_like')).run();

  expect([status, tests?.withoutRequest], said).toEqual([0, ['test_requests.py::test_direct']]);
  expect(said).toContain('1 test without an entry (test_requests.py::test_direct)');
});

test('a replay with other errors than its test leaves the path untested, and a refusal keeps its own reason', async () => {
  const { said, status, endpoints } = await (
    await stages('test_requests.py::test_refused test_requests.py::test_tenant')
  ).run();

  expect([status, Object.values(endpoints).sort()], said).toEqual([3, ['never-succeeded', 'replay-differs']]);
  expect(said).toMatch(/a replay got 200 with errors: AttributeError: .* no attribute 'event'/);
});

test('a borrowed GET that writes hides no lost update of its column', async () => {
  const { said, failures, leftOut } = await (await stages('test_links.py')).run('races');

  const lostUpdate = { title: `${SELL} loses a concurrent update of events.free` };
  expect(failures, said).toContainEqual(expect.objectContaining(lostUpdate));
  expect(leftOut).not.toContain('the column events.free');
});

test('a missing table is quoted, with the advice to migrate', async () => {
  const { said, status } = await (await stages('test_shared.py', { UNMIGRATED: '1' })).run();

  expect(said).toMatch(/relation "events" does not exist.*migrate first/s);
  expect(status).toBe(3);
});

test.each(['port', 'file'])('without a sandbox, tests with one %s keep their verdicts', async (SHARES) => {
  const { run } = await stages('test_shared.py', { SHARES, PORT: await freePort() }, 'adapters');

  const { said, endpoints } = await run('--jobs', '2');

  expect(endpoints, said).toEqual(verdicts);
  // With a port, the worker that has got it may do all the work before the other has failed.
  if (SHARES === 'file') expect(said).toMatch(/one worker, since two workers would change .*owner\.txt/);
});

test.each(['port', 'file', 'memory'])('two workers go on where the tests share a %s', async (SHARES) => {
  const { said, endpoints, out } = await (await stages('test_shared.py', { SHARES, PORT: await freePort() })).run(
    '--jobs',
    '2',
  );

  expect(endpoints, said).toEqual(verdicts);
  expect([said.includes('one worker'), existsSync(join(out, 'races+calls/tests/worker-2'))], said).toEqual([
    false,
    true,
  ]);
});

test('two workers go on where the store has a fixed port', async () => {
  const port = Number(await freePort());
  const { command, ...rest } = await project('stages', 'newest', 'pytest test_shared.py', '');
  const { cwd, run } = copyOf({ ...rest, command: [] });
  const tests = { run: command, env: { DATABASE_URL: `postgres://postgres@localhost:${port}/postgres` } };
  const services = { db: { preset: 'postgres', port } };
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target: { services, tests } }));

  const { said, endpoints, out } = await run('--config', 'chaos.json', '--jobs', '2');

  expect(endpoints, said).toEqual(verdicts);
  const ofSecond = readFileSync(join(out, 'races+calls/tests/worker-2/deployment/logs/worker.log'), 'utf8');
  expect(ofSecond).toMatch(/\d passed/);
});

test('--for gives every path its best cases before any gets its others', async () => {
  const { said, endpoints } = await (await stages('test_shared.py')).run('--for', '5m', '--verbose');

  expect(endpoints, said).toEqual(verdicts);
  expect(said.match(/^\[[\w ]*\d\/\d\]/gm)).toEqual(['[best cases 1/2]', '[best cases 2/2]', '[1/2]', '[2/2]']);
});

/** The processes that work in this folder, as stores do in their data and tests in their project. */
const processesIn = (folder: string): readonly string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });

test.each(['SIGINT', 'SIGKILL'] as const)('after %s no worker and no store is left', async (signal) => {
  const { cwd, start } = await stages('test_shared.py');
  const { child, said } = start('--jobs', '2', '--verbose');
  await vi.waitFor(() => expect(said()).toContain('Found:'), { timeout: 300_000, interval: 20 });
  expect(processesIn(join(dirname(cwd), 'run-1/races+calls/tests/worker-2'))).not.toEqual([]);

  child.kill(signal);

  await expect.poll(() => processesIn(dirname(cwd)), { timeout: 120_000 }).toEqual([]);
});
