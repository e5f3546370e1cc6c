import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { nodeProgram } from '../process/node-program.ts';
import { StartedCommand } from './testing/test-cluster.ts';

/** Below those that the system gives out by itself. */
const port = 20_000 + (process.pid % 1_000) * 10;
const api = `http://127.0.0.1:${port + 5}`;
let directory: string;
const started: StartedCommand[] = [];

beforeAll(() => {
  execFileSync(process.execPath, [fileURLToPath(new URL('../../../../../scripts/bundle.mjs', import.meta.url))]);
  directory = mkdtempSync(join(tmpdir(), 'qflow-own-'));
}, 180_000);
afterAll(async () => {
  await Promise.all(started.map((command) => command.end()));
  rmSync(directory, { recursive: true, force: true });
});

function run(...more: string[]): StartedCommand {
  const ports = ['--p2p-port', String(port), '--api-port', String(port + 5)];
  const command = new StartedCommand(['cluster', '--directory', join(directory, 'own'), ...ports, ...more]);
  started.push(command);
  return command;
}
const says = (command: StartedCommand, text: string) =>
  vi.waitUntil(() => command.printed.includes(text) || command.child.exitCode !== null, { timeout: 60_000 });
const pidOf = (node: number, cluster = 'own') =>
  Number.parseInt(readFileSync(join(directory, cluster, `node-${node}/data/node.lock`), 'utf8'), 10);
function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
const register = async (init?: RequestInit) => (await fetch(`${api}/api/v1/registers/k`, init)).json();

test('a cluster is made, runs until it is told to stop, and goes on from there', async () => {
  const first = run('--validators', '2');
  await says(first, 'Ctrl-C');
  expect(first.printed).toContain(`export QFLOW_NODE=${api},http://127.0.0.1:${port + 6}\n`);
  const body = JSON.stringify({ value: 'kept' });
  await register({ method: 'PUT', headers: { 'content-type': 'application/json' }, body });
  first.child.kill('SIGINT');
  expect([await first.exited, first.errors]).toEqual([0, '']);

  const second = run();
  await says(second, 'Ctrl-C');
  expect(await register()).toMatchObject({ value: 'kept' });

  // One more finds the ports or the directory taken, and leaves the first alone.
  const third = run();
  expect([await third.exited, third.errors]).toEqual([1, expect.stringContaining('is in use by process')]);
  expect(await register()).toMatchObject({ value: 'kept' });

  const larger = run('--validators', '3');
  expect([await larger.exited, larger.errors]).toEqual([2, expect.stringContaining('choose another directory')]);

  const moved = run('--api-port', String(port + 7));
  expect([await moved.exited, moved.errors]).toEqual([1, expect.stringContaining('is in use by process')]);

  process.kill(pidOf(1), 'SIGKILL');
  await says(second, 'Node 1 has ended (SIGKILL). It is started again in 1 s.');
  await says(second, 'Node 1 runs again.');
  await vi.waitUntil(async () => (await register()).value === 'kept', { timeout: 60_000 });

  const pids = [pidOf(0), pidOf(1)];
  second.child.kill('SIGINT');
  expect(await second.exited).toBe(0);
  expect(pids.map(isAlive)).toEqual([false, false]);
});

test('a cluster whose ports are taken goes on with others, for good', async () => {
  const taken = createServer().listen(port + 5, '127.0.0.1');
  await once(taken, 'listening');
  const first = run();
  expect([await first.exited, first.errors]).toEqual([1, expect.stringContaining('api.port: 127.0.0.1')]);

  const second = run('--api-port', String(port + 7));
  await says(second, `http://127.0.0.1:${port + 7},`);
  second.child.kill('SIGINT');
  await second.exited;
  taken.close();

  const third = new StartedCommand(['cluster', '--directory', join(directory, 'own')]);
  started.push(third);
  await says(third, `http://127.0.0.1:${port + 7},`);
  third.child.kill('SIGINT');
  expect(await third.exited).toBe(0);
});

test('a damaged cluster.json is named', async () => {
  writeFileSync(join(directory, 'own/cluster.json'), '{"cluster":');
  const command = run();
  expect([await command.exited, command.errors]).toEqual([2, expect.stringContaining('own/cluster.json: is no JSON')]);
});

test('a cluster that npm started stops when that is told to end', async () => {
  const own = join(directory, 'by-npm');
  const ports = `--p2p-port ${port + 8} --api-port ${port + 9}`;
  const cluster = `node ${nodeProgram()} cluster --validators 1 --directory ${own} ${ports}`;
  // Something is left to do for the shell, which does not hand on what it is told.
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ scripts: { cluster: `${cluster}; :` } }));
  const npm = spawn('npm', ['run', 'cluster'], { cwd: directory, stdio: ['ignore', 'pipe', 'inherit'] });
  await new Promise<void>((resolve) => {
    npm.stdout.on('data', (bytes: Buffer) => String(bytes).includes('Ctrl-C') && resolve());
  });
  const node = pidOf(0, 'by-npm');
  npm.kill('SIGTERM');

  await vi.waitUntil(() => !isAlive(node), { timeout: 20_000 });
});

test('a cluster of no possible size is refused before anything is written', async () => {
  const command = new StartedCommand(['cluster', '--directory', join(directory, 'none'), '--validators', 'x']);
  expect([await command.exited, command.errors]).toEqual([2, expect.stringContaining('a whole number from 1 to 16')]);
});
