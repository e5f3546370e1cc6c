import { appendFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { copyOf, type Means, withOnly } from '../project.ts';
import { decoy } from './decoy.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 600_000 });

const ORDERS = 'POST /orders';
const AS_ORDINARY_USER = ['unshare', '--map-user=1000', '--map-group=1000'];
const OF_ANOTHER_USER = ['sh', '-c', 'chmod -R a+w . && chown -R 1234:1234 . && exec "$@"', 'sh'];
const withMountAt = (folder: string) => ['unshare', '-rm', 'sh', '-c', 'mount -t tmpfs none "$0" && exec "$@"', folder];

async function leaks(WAY: string, means: Means, variables = {}, launcher: readonly string[] = []) {
  const { port, seen } = await decoy();
  const given = await project('guards', 'newest', 'pytest -s test_leaks.py', 'postgres', {
    WAY,
    DECOY_PORT: port,
    ...variables,
  });
  return { ...copyOf(withOnly(means, { ...given, launcher })), port, seen };
}

test.each([
  ['thread', 'sandbox'],
  ['thread', 'adapters'],
  ['program', 'sandbox'],
  ['program', 'landlock'],
  ['native', 'sandbox'],
  ['native', 'landlock'],
] as const)('a provider gets only the call of the plain run (%s, %s)', async (way, means) => {
  const { run, seen } = await leaks(way, means);

  const { said, cases } = await run('races', '--jobs', '1');

  expect([seen.connections, cases.length > 0], said).toEqual([1, true]);
  expect(said.match(/The workers have no sandbox/g)?.length ?? 0).toBe(means === 'sandbox' ? 0 : 1);
});

test.each([
  ['program', 'curl'],
  ['native', 'native code'],
])('no case runs where nothing can refuse a call that was seen (%s)', async (way, client) => {
  const { run, port, seen } = await leaks(way, 'adapters');

  const { said, status } = await run('races');

  expect([status, seen.connections], said).toEqual([3, 1]);
  expect(said).toContain(`${client} in the tests connects to localhost:${port}`);
});

test('a set-up that needs another host gets the line to add', async () => {
  const { run, port, seen } = await leaks('needed', 'sandbox');

  const { said, status } = await run('races');

  expect([status, seen.connections], said).toEqual([3, 1]);
  expect(said).toContain(`add under "outside": "localhost:${port}: stub"`);
});

test.each(['sandbox', 'adapters'] as const)('a Unix socket of the developer is out of reach (%s)', async (means) => {
  const { run } = await leaks('socket', means, { DECOY_PATH: `/tmp/decoy-${process.pid}-${means}.sock` });
  const { seen } = await decoy({ path: `/tmp/decoy-${process.pid}-${means}.sock` });

  const { said, endpoints } = await run('races', '--jobs', '1');

  expect([endpoints, seen.connections], said).toEqual([{ [ORDERS]: 'passed' }, 1]);
});

test.each([
  ['as root', []],
  ['as an ordinary user', AS_ORDINARY_USER],
  ['with a mount in the project', [...withMountAt('own'), ...AS_ORDINARY_USER]],
  ['in the project of another user', [...OF_ANOTHER_USER, ...AS_ORDINARY_USER]],
])('no worker changes the project or the home folder, %s', async (_, launcher) => {
  const home = mkdtempSync(join(tmpdir(), 'a home, with: signs-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const { cwd, run } = await leaks('files', 'sandbox', { HOME: home }, launcher);

  const { said, endpoints } = await run('races');

  expect(endpoints, said).toEqual({ [ORDERS]: 'passed' });
  expect(readFileSync(join(cwd, 'old/notes.txt'), 'utf8')).toBe('Older than the run.\nset-up\n');
  expect(readFileSync(join(home, 'history'), 'utf8')).toBe('set-up\n');
});

test.each([
  ['sandbox', 'passed'],
  ['adapters', 'refused'],
] as const)('no undo erases the lines of another process (%s)', async (means, outcome) => {
  const { cwd, run } = await leaks('append', means);
  const file = join(cwd, 'orders.csv');
  let written = 0;
  const appending = setInterval(() => existsSync(file) && appendFileSync(file, `developer ${++written}\n`), 5);

  const { said, endpoints } = await run('races').finally(() => clearInterval(appending));

  expect(endpoints, said).toEqual({ [ORDERS]: outcome });
  expect(readFileSync(file, 'utf8').match(/^developer/gm)).toHaveLength(written);
});

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => join(folder, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());

test('SIGKILL leaves no secret in a log, and no data of a store', async () => {
  const { cwd, start } = await leaks('none', 'sandbox', { PAYMENT_SECRET: 'MadeUp7c1f0b9e4d2a6358' });
  const out = join(dirname(cwd), 'run-1');
  const { child, said, ended } = start();
  await vi.waitFor(() => expect(said()).toContain('Observed'), { timeout: 300_000, interval: 20 });

  child.kill('SIGKILL');
  await ended;

  const logs = filesIn(out).filter((path) => path.endsWith('tests.log'));
  expect(readFileSync(logs[0]!, 'utf8')).toContain('signing with ***');
  await expect.poll(() => filesIn(out).filter((path) => path.includes('/node-')), { timeout: 60_000 }).toEqual([]);
});

test('a run deletes the data of its stores, unless a flag keeps it', async () => {
  const { run } = await leaks('needed', 'sandbox');
  const hasData = ({ out }: { out: string }) => filesIn(out).some((path) => path.endsWith('PG_VERSION'));

  expect([hasData(await run('races')), hasData(await run('races', '--keep-data'))]).toEqual([false, true]);
});
