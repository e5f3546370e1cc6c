import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const JOIN = 'POST /members/{name}';
const verdicts = { 'POST /strict': 'passed', 'POST /lenient': 'passed', [JOIN]: 'failed' };

const shop = async (variables = {}) => copyOf(await project('speed', 'newest', 'pytest -s', 'postgres', variables));

const countInWorker = (out: string, text: string): number =>
  readFileSync(join(out, 'races+calls/tests/deployment/logs/worker.log'), 'utf8').split(text).length - 1;

const idsOf = ({ failures }: { readonly failures: readonly { readonly id: string }[] }) =>
  failures.map(({ id }) => id).sort();

test('one process of pytest serves the replays and all cases', async () => {
  const { said, endpoints, out } = await (await shop()).run('--jobs', '1');

  expect([endpoints, countInWorker(out, 'test session starts')], said).toEqual([verdicts, 1]);
});

test('a test that meets its own rows gets a new process, and its bug is found again', async () => {
  const { run, again } = await shop({ LEAKS: '1' });

  const { said, endpoints, out, failures } = await run('--jobs', '1');

  expect([endpoints, countInWorker(out, 'test session starts')], said).toEqual([verdicts, 2]);
  expect(again(failures[0]!.id).status).toBe(1);
});

test('`again` takes the usual way where the tests need more than their sandbox', async () => {
  await using helper = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(helper, 'listening');
  const { cwd, run, again } = await shop({ HELPER: String((helper.address() as AddressInfo).port) });
  const { failures } = await run('races');
  rmSync(join(cwd, 'answer.txt'));

  const { status, said } = again(failures[0]!.id);

  expect([status, said.includes('Failed: 1 wrong data')], said).toEqual([1, true]);
});

test('each statement gets its error, since one handler may treat two of them differently', async () => {
  const { said, endpoints } = await (await shop({ BUG: '1' })).run('calls');

  expect([endpoints['POST /lenient'], endpoints['POST /strict']], said).toEqual(['failed', 'passed']);
});

test.each([
  ['speed', { BUG: '1' }],
  ['pairs', { BUG: '1' }],
])('--all-cases finds no further bug in the project %s', async (name, variables) => {
  const { run } = copyOf(await project(name, 'newest', 'pytest', 'postgres', variables));

  const [usual, all] = [await run(), await run('--all-cases')];

  expect(idsOf(usual), usual.said).not.toEqual([]);
  expect(idsOf(usual), all.said).toEqual(idsOf(all));
  expect(usual.cases.length).toBeLessThan(all.cases.length);
});

test('a worker begins with a copy of slow migrations', async () => {
  const { said, endpoints, out } = await (await shop({ MIGRATION_SECONDS: '2' })).run('--jobs', '1');

  expect([endpoints, countInWorker(out, 'MIGRATING')], said).toEqual([verdicts, 0]);
});

test('a set-up that refuses that copy gets empty stores', async () => {
  const { said, endpoints } = await (await shop({ MIGRATION_SECONDS: '2', STRICT: '1' })).run('--jobs', '1');

  expect(endpoints, said).toEqual(verdicts);
});
