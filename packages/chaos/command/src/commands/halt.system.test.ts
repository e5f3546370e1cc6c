// Every command here runs in a mount and pid namespace of its test, with an empty /var: a halt sees no other run, and outlives no test.
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { runSeed } from '../../../../../tests/support/seeds.ts';
import { bundledCommand } from '../../../../../tests/workspaces.ts';

const [ROOT, ADA, BOB] = [0, 61_001, 61_002];
const unshare = ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const asUser = (uid: number) => ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'];
const canIsolate =
  spawnSync('unshare', [...unshare, ...asUser(ADA), process.execPath, bundledCommand, '--version']).status === 0;

const target = `
import { at, checkers, experiment, httpSystem, pause, set } from 'qflow-chaos';
export default {
  ...httpSystem({
    nodes: 1, start: 'node store.mjs {port} {data}/items', read: 'GET /{key}', write: 'PUT /{key} {value}',
    timeout: '2s', startsWithin: '60s',
  }),
  experiments: [experiment({
    name: 'nodes/pause', question: 'Does it wake?', expectation: 'It does.', cluster: { nodes: 1 },
    workload: set({ ratePerSecond: 20 }), baselineMs: 1000, harmMs: 600_000, recovery: { withinMs: 60_000 },
    timeline: [at(0, pause({ nodes: { names: ['n1'] } }))], stopConditions: [], checks: [checkers.noLostElements()],
  })],
};`;

async function machine() {
  const files = mkdtempSync('/tmp/halt-');
  chmodSync(files, 0o755);
  cpSync(new URL('../../../../../examples/own-service/unsynced.mjs', import.meta.url), join(files, 'store.mjs'));
  writeFileSync(join(files, 'target.mjs'), target);
  writeFileSync(
    join(files, 'chaos.json'),
    JSON.stringify({
      target: {
        nodes: 1,
        start: 'node store.mjs {port} {data}/items',
        read: 'GET /{key}',
        write: 'PUT /{key} {value}',
      },
    }),
  );
  const setUp = 'mount -t tmpfs -o mode=755 none /var && mkdir /var/lib && mkdir -m 1777 /var/tmp && echo && cat';
  const keeper = spawn('unshare', [...unshare, 'sh', '-c', setUp]);
  onTestFinished(() => {
    keeper.kill('SIGKILL');
    rmSync(files, { recursive: true });
  });
  await once(keeper.stdout, 'data');

  const spaces = [`--mount=/proc/${keeper.pid}/ns/mnt`, `--pid=/proc/${keeper.pid}/ns/pid_for_children`];
  const exec = (uid: number, ...words: string[]) =>
    new Promise<{ code: unknown; said: string }>((resolve) => {
      const line = [...spaces, ...asUser(uid), 'env', '-C', files, ...words];
      execFile(
        'nsenter',
        line,
        { env: { PATH: process.env.PATH, HOME: '/nonexistent', ...runSeed } },
        (error, out, more) => resolve({ code: error?.code ?? error?.signal ?? 0, said: out + more }),
      );
    });
  const chaos = (uid: number, state: string, line: string) =>
    exec(uid, `XDG_STATE_HOME=/var/tmp/${state}`, process.execPath, bundledCommand, ...line.split(' '));
  const pausedNodes = async (uid: number) => Number((await exec(ROOT, 'pgrep', '-c', '-r', 'T', '-U', `${uid}`)).said);
  const run = (uid: number, state: string) =>
    chaos(uid, state, `run nodes/pause --target target.mjs --seed 1 --out /var/tmp/${state}-out`);
  async function inFault(uid: number, state: string) {
    const ended = run(uid, state);
    // A kill stops its processes for a moment too, as at the end of the trial.
    const search = ['grep', '-rq', '--include=history.jsonl', 'processes.pause', `/var/tmp/${state}-out`];
    const pausedByFault = async () => ((await exec(ROOT, ...search)).code === 0 ? pausedNodes(uid) : 0);
    await Promise.race([
      expect.poll(pausedByFault, { timeout: 90_000, interval: 200 }).toBe(1),
      ended.then(({ said }) => Promise.reject(new Error(said))),
    ]);
    return { ended };
  }
  return { exec, chaos, pausedNodes, run, inFault };
}

describe('two accounts', needs(canIsolate, 'root, util-linux, and a checkout that all users can read'), () => {
  test("a user's halt reaches that user alone, and root's reaches all until root resumes", async () => {
    const { exec, chaos, pausedNodes, run, inFault } = await machine();
    const [adas, bobs] = await Promise.all([inFault(ADA, 'ada'), inFault(BOB, 'bob')]);

    const own = await chaos(ADA, 'ada-other', 'halt mine --json');
    expect([own.code, await pausedNodes(ADA), await pausedNodes(BOB)], own.said).toEqual([0, 0, 1]);
    expect(own.said).toMatch(/"uid": 61001,\s+"state": "\/var\/tmp\/ada\/qflow-chaos",\s+"outcome": "stopped"/);
    expect(await adas.ended).toMatchObject({ code: 4 });
    expect(await chaos(BOB, 'bob', 'halt --check')).toMatchObject({ code: 0 });
    await chaos(ADA, 'ada-other', 'resume');
    expect(await chaos(ADA, 'ada', 'halt --check')).toMatchObject({ code: 0 });

    const all = await chaos(ROOT, 'root', 'halt incident');
    expect([all.code, await pausedNodes(BOB)], all.said).toEqual([0, 0]);
    expect(all.said).toMatch(/Stopped: process \d+ of user 61002/);
    expect(await bobs.ended).toMatchObject({ code: 4 });
    expect((await exec(ROOT, 'find', '/var/tmp/bob', '-uid', '0')).said).toBe('');
    expect(await chaos(ADA, 'ada', 'resume')).toMatchObject({ code: 4, said: expect.stringContaining('Root halted') });
    expect(await run(ADA, 'ada-new')).toMatchObject({ code: 4, said: expect.stringMatching(/incident.*as root/) });

    expect(await chaos(ROOT, 'root-other', 'resume')).toMatchObject({ code: 0 });
    expect(await chaos(ADA, 'ada', 'halt --check')).toMatchObject({ code: 0 });
    expect(await chaos(ROOT, 'root', 'halt --check')).toMatchObject({ code: 0 });
  });

  test('where the machine-wide folder cannot be written, root is told which run goes on', async () => {
    const { exec, chaos, pausedNodes, inFault } = await machine();
    await exec(ROOT, 'mount', '-t', 'tmpfs', '-o', 'ro,mode=755', 'none', '/var/lib');
    await inFault(ADA, 'ada');

    const { code, said } = await chaos(ROOT, 'root', 'halt --wait 1');
    expect([code, await pausedNodes(ADA)]).toEqual([5, 1]);
    expect(said).toMatch(/Not stopped: process \d+ of user 61001/);
    expect(said).toContain('runs of other accounts go on');
  });

  test("root writes nothing through a user's folder, and obeys no halt that a user could have written", async () => {
    const { exec, chaos } = await machine();
    await exec(ROOT, 'install', '-d', '/var/kept');
    await exec(ADA, 'ln', '-s', '/var/kept', '/var/tmp/planted');
    await exec(ROOT, 'install', '-d', '-o', `${ADA}`, '/var/lib/qflow-chaos-halt');
    await exec(ADA, 'touch', '/var/lib/qflow-chaos-halt/halted.json');
    expect(await chaos(BOB, 'bob', 'halt --check')).toMatchObject({ code: 0 });

    await exec(ROOT, 'rm', '-r', '/var/lib/qflow-chaos-halt');
    expect(await chaos(ROOT, 'planted', 'halt')).toMatchObject({
      code: 0,
      said: expect.stringContaining('controls it'),
    });
    expect((await exec(ROOT, 'ls', '-A', '/var/kept')).said).toBe('');
    expect(await chaos(BOB, 'bob', 'halt --check')).toMatchObject({ code: 4 });
  });

  test('the halt of an account without a home reaches its idle server, whatever the state directory', async () => {
    const { exec, chaos } = await machine();
    const server = chaos(ADA, 'server', 'serve --config chaos.json --port 0 --out /var/tmp/served');
    await Promise.race([
      expect.poll(() => exec(ADA, 'test', '-e', '/var/tmp/served/audit.jsonl')).toMatchObject({ code: 0 }),
      server.then(({ said }) => Promise.reject(new Error(said))),
    ]);

    expect(await chaos(ADA, 'shell', 'halt drill')).toMatchObject({ code: 0 });
    await expect.poll(async () => (await exec(ADA, 'cat', '/var/tmp/served/audit.jsonl')).said).toContain('drill');
  });

  test('the halt of an account with a home blocks new runs in any state directory', async () => {
    const { exec, chaos, run } = await machine();
    const [, uid = '', home = ''] = /^\w+:x:([1-9]\d*):\d+:[^:]*:(\/var\/\w+):/m.exec(
      readFileSync('/etc/passwd', 'utf8'),
    )!;
    await exec(ROOT, 'install', '-d', '-o', uid, home);

    expect(await chaos(Number(uid), 'one', 'halt drill')).toEqual({
      code: 0,
      said: expect.not.stringContaining('Warning'),
    });
    expect(await run(Number(uid), 'two')).toMatchObject({ code: 4, said: expect.stringContaining('drill') });
    await chaos(Number(uid), 'three', 'resume');
    expect(await chaos(Number(uid), 'one', 'halt --check')).toMatchObject({ code: 0 });
  });
});
