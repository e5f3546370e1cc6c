import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { DataDirectoryInUse, lockDataDirectory } from './data-lock.ts';
import { within } from './holder-socket.ts';

let programs: string;
let program: string;
let directory: string;
const children: ChildProcess[] = [];

/** A process that takes the directory that it is given, says what came of it, and stays. */
const source = `
  import { lockDataDirectory } from ${JSON.stringify(fileURLToPath(new URL('./data-lock.ts', import.meta.url)))};
  setInterval(() => {}, 1000);
  lockDataDirectory(process.argv[2]).then(() => console.log('holds'), (error) => console.log(error.message));
`;

beforeAll(async () => {
  programs = mkdtempSync(join(tmpdir(), 'qflow-lock-program-'));
  program = join(programs, 'holder.mjs');
  await build({
    stdin: { contents: source, resolveDir: programs },
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
});
afterAll(() => rmSync(programs, { recursive: true, force: true }));
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'qflow-lock-'));
});
afterEach(async () => {
  for (const child of children.splice(0)) {
    child.kill('SIGKILL');
  }
  rmSync(directory, { recursive: true, force: true });
});
const pidFile = () => join(directory, 'node.lock');

/** What another process says that wants the directory. @param before words of a command that starts it elsewhere */
async function other(...before: string[]): Promise<{ child: ChildProcess; says: string }> {
  const [command, ...words] = [...before, process.execPath, program, directory];
  const child = spawn(command!, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  const [said] = await once(child.stdout!, 'data');
  return { child, says: String(said).trim() };
}

test('a directory is taken, and free again after the release', async () => {
  const lock = await lockDataDirectory(directory);
  await expect(lockDataDirectory(directory)).rejects.toThrow(DataDirectoryInUse);
  lock.release();

  expect(readdirSync(directory)).toEqual([]);
  (await lockDataDirectory(directory)).release();
});

test('a directory is taken under a path longer than the system has room for in the name of a socket', async () => {
  directory = join(directory, 'long'.repeat(25), 'path'.repeat(25));
  const lock = await lockDataDirectory(directory);
  expect((await other()).says).toContain(`is in use by process ${process.pid}: stop it first`);
  lock.release();
  expect((await other()).says).toBe('holds');
});

test('a socket is bound and found under a long path also where there is no /proc', async () => {
  directory = join(directory, 'long'.repeat(25), 'path'.repeat(25));
  mkdirSync(directory, { recursive: true });
  const server = createServer((socket) => socket.end());
  within(directory, 'one.socket', (path) => server.listen(path), 'darwin');
  await once(server, 'listening');
  expect(readdirSync(directory)).toEqual(['one.socket']);
  const socket = within(directory, 'one.socket', (path) => connect(path), 'darwin');
  await once(socket, 'connect');
  socket.destroy();
  server.close();
});

test('a living process holds it, also one that stands still, and a dead one does not', async () => {
  const { child, says } = await other();
  expect(says).toBe('holds');
  await expect(lockDataDirectory(directory)).rejects.toThrow(`is in use by process ${child.pid}: stop it first`);

  child.kill('SIGSTOP');
  await expect(lockDataDirectory(directory)).rejects.toThrow('is in use by a process that does not answer');
  child.kill('SIGKILL');
  await once(child, 'exit');
  (await lockDataDirectory(directory)).release();
  expect(readdirSync(directory)).toEqual([]);
});

test('of many that come at once, one gets it', async () => {
  const said = await Promise.all(Array.from({ length: 6 }, async () => (await other()).says));
  expect(said.filter((says) => says === 'holds')).toHaveLength(1);
  expect(said.filter((says) => says.includes('is in use by process'))).toHaveLength(5);
});

/** Both then have the number 1. */
const inContainer = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];
const hasContainers = (() => {
  try {
    execFileSync(inContainer[0]!, [...inContainer.slice(1), 'true'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
})();
test(
  'two containers whose processes have one number do not share it',
  needs(hasContainers, 'root on Linux, for a PID namespace'),
  async () => {
    expect((await other(...inContainer)).says).toBe('holds');
    expect((await other(...inContainer)).says).toContain('is in use by process 1: stop it first');
  },
);

describe('of a release that knows no sockets', () => {
  test('the lock of a living process holds, that of a dead one or of a reused number does not', async () => {
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    children.push(child);
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    const start = readFileSync(`/proc/${child.pid}/stat`, 'utf8').split(') ').pop()!.split(' ')[19];
    const take = async () => (await lockDataDirectory(directory)).release();

    writeFileSync(pidFile(), `${child.pid} ${boot} ${start}`);
    await expect(take()).rejects.toThrow(`is in use by process ${child.pid}: stop it first`);
    writeFileSync(pidFile(), `${child.pid} ${boot} 1`);
    await take();

    writeFileSync(pidFile(), `${child.pid} ${boot} ${start}`);
    child.kill('SIGKILL');
    await once(child, 'exit');
    await take();
  });

  test('a lock that was torn while it was written holds nobody', async () => {
    writeFileSync(pidFile(), '');
    (await lockDataDirectory(directory)).release();
  });

  test('a node finds the number of who holds the directory now', async () => {
    const lock = await lockDataDirectory(directory);
    expect(readFileSync(pidFile(), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
    lock.release();
    expect(existsSync(pidFile())).toBe(false);
  });
});
