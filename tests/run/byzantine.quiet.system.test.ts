import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { categoriesOf } from '@qflow/core';
import { namespaces } from '@qflow/environments';
import { fakeTarget } from '@qflow/testkit';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { unless } from '../support/needs.ts';
import { bundledCommand } from '../workspaces.ts';

vi.setConfig({ testTimeout: 180_000 });

const root = mkdtempSync(join(tmpdir(), 'byzantine-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/**
 * Its nodes share their values in one folder. Each has a key below its data, counts its ticks there, and sends a line to each peer at each
 * tick. It notes its start, and each line that arrives changed.
 */
const store = `
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import * as net from 'node:net';
const [host, port, peerPort, data, peers] = process.argv.slice(2);
const LINE = 'abcdefghijklmnopqrstuvwxyz\\n';
if (!existsSync(data + '/key')) writeFileSync(data + '/key', crypto.randomUUID());
appendFileSync(data + '/ticks', '');
const ticks = readFileSync(data + '/ticks').length;
appendFileSync('starts', JSON.stringify({ host, key: readFileSync(data + '/key', 'utf8'), ticks }) + '\\n');
mkdirSync('values', { recursive: true });
setInterval(() => {
  appendFileSync(data + '/ticks', '.');
  for (const peer of peers.split(',')) net.connect(...peer.split(':').reverse()).on('error', () => {}).end(LINE);
}, 50);
net.createServer((socket) => socket.on('error', () => {}).on('data', (text) => text == LINE || appendFileSync('garbled', text))).listen(peerPort, host);
createServer(async (request, response) => {
  const [text, file] = [(await request.toArray()).join(''), 'values/' + encodeURIComponent(request.url)];
  if (request.method === 'PUT') return writeFileSync(host, text), renameSync(host, file), response.end();
  response.writeHead(existsSync(file) ? 200 : 404).end(existsSync(file) ? readFileSync(file) : '');
}).listen(port, host);`;

const described = {
  nodes: 4,
  byzantine: true,
  start: 'node store.mjs {host} {port} {port:peers} {data} {peers:peers}',
  newIdentity: 'rm {data}/key',
  read: 'GET /{key}',
  write: 'PUT /{key} {value}',
};

function start(target: object | undefined, timeline: readonly object[], more: object = {}) {
  const cwd = mkdtempSync(join(root, 'run-'));
  const experiments = [{ name: 'byzantine/own', timeline, checks: ['linearizable'], ...more }];
  writeFileSync(join(cwd, 'store.mjs'), store);
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target, environment: 'namespaces', experiments }));
  const child = spawn(process.execPath, [bundledCommand, 'run', '--config', 'chaos.json', '--out', 'out'], {
    cwd,
    env: { ...process.env, XDG_STATE_HOME: join(cwd, 'state') },
  });
  const output = Promise.all([child.stdout.toArray(), child.stderr.toArray()]).then((parts) => parts.flat().join(''));
  const linesOf = (file: string) =>
    existsSync(join(cwd, file))
      ? readFileSync(join(cwd, file), 'utf8')
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line))
      : [];
  return { cwd, child, output, linesOf, copies: () => globSync('state/**/key', { cwd }) };
}

async function run(...given: Parameters<typeof start>) {
  const { output, ...started } = start(...given);
  const text = await output;
  const path = join(started.cwd, 'out/result.json');
  if (!existsSync(path)) throw new Error(text);
  const [result] = categoriesOf(JSON.parse(readFileSync(path, 'utf8'))).flatMap(({ details }) => details);
  return { ...started, result: result!, output: text };
}

/** The processes whose data lies below this folder. */
const processesOf = (cwd: string): readonly string[] =>
  spawnSync('pgrep', ['-f', `store.mjs .*${cwd}`], { encoding: 'utf8' })
    .stdout.split('\n')
    .filter(Boolean);

const noNamespaces = await namespaces().unfit({
  ...fakeTarget,
  command: () => ({ executable: 'node', arguments: [] }),
});

describe('a described system', unless(noNamespaces), () => {
  test('gets each Byzantine fault, and its Byzantine node gets no clients', async () => {
    const faults = [
      'twin',
      'old-disk',
      { garble: { share: 0.5 } },
      { withhold: { peers: ['n1'] } },
      { sybils: { count: 2 } },
    ];
    const timeline = faults.map((fault, place) => ({ at: `${place + 1}s`, for: '0.5s', nodes: ['n4'], fault }));

    const { result, output, cwd, linesOf, copies } = await run(described, timeline);

    expect(result.verdict, output).toBe('pass');
    const [original, twin, restored, ...strangers] = linesOf('starts')
      .filter(({ host }) => host === '10.77.0.4')
      .slice(-5);
    expect([twin.key, restored.key]).toEqual([original.key, original.key]);
    expect(restored.ticks).toBeLessThan(twin.ticks);
    expect(new Set([original, ...strangers].map(({ key }) => key)).size).toBe(3);
    expect(existsSync(join(cwd, 'garbled'))).toBe(true);
    const history = linesOf('out/byzantine/own/history.jsonl');
    const later = history.slice(history.findIndex(({ f }) => f === 'processes.twin'));
    expect(new Set(later.filter(({ type }) => type === 'invoke').map(({ node }) => node))).toEqual(
      new Set(['n1', 'n2', 'n3']),
    );
    expect(copies()).toEqual([]);
  });

  test('gets no second Byzantine node beyond its tolerance, also after the first fault has ended', async () => {
    const timeline = ['n4', 'n3'].map((node, place) => ({
      at: `${place + 1}s`,
      for: '0.2s',
      nodes: [node],
      fault: 'old-disk',
    }));

    const { result } = await run(described, timeline);

    expect(result).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining('affects 2 of 4 nodes') });
  });

  test('gets no old disk where it tolerates only crashes', async () => {
    const { output } = start({ ...described, byzantine: false }, [{ fault: 'old-disk' }]);

    expect(await output).toContain('mayRestoreBackup: true');
  });

  test.each(['SIGINT', 'SIGKILL'] as const)('%s leaves no twin and no copy of a key', async (signal) => {
    const { child, cwd, copies } = start(described, [{ for: '60s', nodes: ['n4'], fault: 'twin' }]);
    await vi.waitUntil(() => copies().length === 1 && processesOf(cwd).length > 4, { timeout: 60_000 });

    child.kill(signal);
    await once(child, 'exit');

    const left = () => [...copies(), ...processesOf(cwd)];
    await expect.poll(left, { timeout: 60_000 }).toEqual([]);
  });
});

describe("Qflow's processes", unless(noNamespaces), () => {
  const beyondTolerance = { nodes: 4, why: 'the twins cut honest nodes off' };

  test('survive one twin, of which both halves sign', async () => {
    const divisions = [['n1'], ['n2', 'n3']].map((peers) => ({ peers, apart: true, forMs: 5_000 }));
    const timeline = [{ for: '9s', nodes: ['n4'], fault: { twin: { divisions } } }];

    const { result, output } = await run(undefined, timeline, {
      beyondTolerance,
      checks: ['agreement', 'both-halves-signed', 'linearizable'],
    });

    expect(result.verdict, output).toBe('pass');
  });

  test('survive an old disk, and garbled and withheld traffic', async () => {
    const faults = ['old-disk', 'garble', 'withhold'];
    const timeline = faults.map((fault, place) => ({ at: `${2 * place + 1}s`, for: '1s', nodes: ['n4'], fault }));

    const { result, output } = await run(undefined, timeline, { checks: ['agreement', 'linearizable'] });

    expect(result.verdict, output).toBe('pass');
  });

  test('fork under two twins, and the report draws that', async () => {
    const timeline = [{ for: '6s', nodes: ['n3', 'n4'], fault: 'twin' }];

    const { result, output, cwd } = await run(undefined, timeline, { beyondTolerance, checks: ['agreement'] });

    expect(result.reason, output).toMatch(
      /^agreement: n[12] and n[12] finalised different blocks at height \d+: \w+ and \w+/,
    );
    expect(readFileSync(join(cwd, 'out/report.html'), 'utf8')).toMatch(
      /<svg class="chain"[^>]*aria-label="A fork at height \d+/,
    );
  });
});
