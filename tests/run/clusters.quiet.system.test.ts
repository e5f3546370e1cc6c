import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { namespaces } from '@qflow/environments';
import { fakeTarget } from '@qflow/testkit';
import { afterAll, expect, test, vi } from 'vitest';
import { unless } from '../support/needs.ts';
import { bundledCommand } from '../workspaces.ts';

vi.setConfig({ testTimeout: 120_000 });

const root = mkdtempSync(join(tmpdir(), 'clusters-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Its nodes share one folder, so it is linearizable. Each notes its arguments. With WORKERS, a request has to wait for one. */
const store = `
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
const [host, port, data, ...words] = process.argv.slice(2);
if (process.env.NEEDS_HOST && host !== '127.0.0.1') throw new Error('no licence server');
appendFileSync('starts', words.join(' ') + '\\n');
mkdirSync('values', { recursive: true });
let free = Number(process.env.WORKERS ?? Infinity);
createServer(async (request, response) => {
  const [text, file] = [(await request.toArray()).join(''), 'values/' + encodeURIComponent(request.url)];
  while (free === 0) await setTimeout(20);
  if (request.url === '/slow') return free--, await setTimeout(3000), free++, response.end();
  if (request.method === 'PUT') return writeFileSync(data + '/new', text), renameSync(data + '/new', file), response.end();
  response.writeHead(existsSync(file) ? 200 : 404).end(existsSync(file) ? readFileSync(file) : '');
}).listen(port, host);`;

const start = 'node store.mjs {host} {port} {data}';

function run(words: readonly string[], ofTarget: object, more: object = {}) {
  const cwd = mkdtempSync(join(root, 'run-'));
  const target = { nodes: 3, start: `${start} {peers}`, read: 'GET /{key}', write: 'PUT /{key} {value}', ...ofTarget };
  writeFileSync(join(cwd, 'store.mjs'), store);
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target, ...more }));
  const { status, stdout, stderr } = spawnSync(process.execPath, [bundledCommand, ...words, '--config', 'chaos.json'], {
    cwd,
    env: { ...process.env, XDG_STATE_HOME: cwd },
    encoding: 'utf8',
  });
  return { cwd, status, output: stdout + stderr };
}

const written = (fault: unknown) => ({
  experiments: [
    { name: 'own/fault', timeline: [{ at: '0s', for: '0.5s', nodes: ['n2'], fault }], checks: ['linearizable'] },
  ],
});
const noNamespaces = await namespaces().unfit({
  ...fakeTarget,
  command: () => ({ executable: 'node', arguments: [] }),
});

test('a cluster forms by the keys of its description, and a wiped node gets a new id', () => {
  const script = (code: string, ...words: string[]) => ['node', '-e', code, ...words];
  const { cwd, status, output } = run(
    ['run', '--env', 'processes'],
    {
      prepare: script("fs.writeFileSync(process.argv[1] + '/secret', 'key')", '{cluster}'),
      initialize: script(
        "fs.writeFileSync(process.argv[2] + '/id', fs.readFileSync(process.argv[1] + '/secret') + process.pid)",
        '{cluster}',
        '{data}',
      ),
      id: script("'a banner\\n' + fs.readFileSync(process.argv[1] + '/id')", '{data}').with(1, '-p'),
      peer: '--peer {id}@{name}',
      start: `${start} {name} {id} {peer-args}`,
      extraArguments: { bootstrap: '--new', join: '--join', newDisk: '--empty' },
      mayLoseDisk: true,
    },
    written('wipe'),
  );

  expect(status, output).toBe(0);
  const starts = readFileSync(join(cwd, 'starts'), 'utf8').trim().split('\n');
  const [first, second, third] = starts.slice(-4, -1).toSorted();
  const [one, two, three] = [first, second, third].map((line) => line!.split(' ')[1]);
  expect(one).toMatch(/^key\d+$/);
  expect(first).toBe(`n1 ${one} --peer ${two}@n2 --peer ${three}@n3 --new`);
  expect(second).toBe(`n2 ${two} --peer ${one}@n1 --peer ${three}@n3 --join`);
  expect(starts.at(-1)).toMatch(new RegExp(`^n2 (?!${two} )key\\d+ --peer ${one}@n1 --peer ${three}@n3 --empty$`));
  expect(globSync('**/secret', { cwd })).toEqual([]);
});

test('a failed step of the set-up shows its own words', () => {
  const { status, output } = run(['run'], { prepare: ['node', '-e', 'throw "no " + "genesis"'] }, written('crash'));

  expect(status).not.toBe(0);
  expect(output).toContain('no genesis');
});

test('a replicated system runs in namespaces by default', unless(noNamespaces), () => {
  const { status, output } = run(['run'], {}, written({ partition: { shape: 'aside' } }));

  expect(status, output).toBe(0);
  expect(output).toContain(' on namespaces');
});

test('a system that needs the host runs as processes, and the run says so', unless(noNamespaces), () => {
  const { status, output } = run(['run'], { env: { NEEDS_HOST: 'yes' } }, written('crash'));

  expect(status, output).toBe(0);
  expect(output).toMatch(/takes --env processes.*no licence server.*pass own\/fault/s);
});

test('a wrong request is no reason to leave namespaces', unless(noNamespaces), () => {
  const { status, output } = run(['run'], { read: 'GET /other/{key}' }, written('crash'));

  expect(status).not.toBe(0);
  expect(output).toContain('a written value was not read back');
  expect(output).not.toContain('--env processes');
});

test('list names the one key that an experiment lacks', () => {
  const { output } = run(['list'], {});

  expect(output).toMatch(/distributed\/locks.*\[add "lock"\]/);
  expect(output).toMatch(/thread-pool-exhaustion.*\[add "slow"\]/);
  expect(output).toMatch(/failure-during-consensus.*\[add "logLines.consensus"\]/);
});

test.each([
  ['8', /fail resources\/thread-pool-exhaustion/],
  ['1000', /pass resources\/thread-pool-exhaustion/],
])('slow requests on a store with %s workers', (workers, expected) => {
  const { output } = run(['run', 'resources/thread-pool-exhaustion', '--env', 'processes'], {
    slow: 'GET /slow',
    env: { WORKERS: workers },
    promises: { within: '8s' },
  });

  expect(output).toMatch(expected);
});
