import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ChaosTestResults, categoriesOf } from '@qflow/core';
import { namespaces } from '@qflow/environments';
import { fakeTarget } from '@qflow/testkit';
import { afterAll, describe, expect, test } from 'vitest';
import { unless } from '../support/needs.ts';
import { bundledCommand } from '../workspaces.ts';

const root = mkdtempSync(join(tmpdir(), 'recovery-'));
afterAll(() => rmSync(root, { recursive: true }));

/**
 * Its nodes share one folder, so it is linearizable. A node that has lost its peers serves nothing until LATE_MS after it has them back:
 * it responds with 503, or with HANGS not at all. It also responds with 503 while a file `down` lies in its data.
 */
const store = `
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [host, port, data, peers = ''] = process.argv.slice(2);
mkdirSync('values', { recursive: true });
let heardAt = Infinity;
let servesFrom = 0;
setInterval(() => {
  if (Date.now() - heardAt > 1000) servesFrom = Date.now() + Number(process.env.LATE_MS);
  for (const peer of peers.split(',').filter(Boolean)) {
    fetch('http://' + peer + '/', { signal: AbortSignal.timeout(200) }).then(() => (heardAt = Date.now()), () => {});
  }
}, 100);
createServer(async (request, response) => {
  const [text, file] = [(await request.toArray()).join(''), 'values/' + encodeURIComponent(request.url)];
  if (request.url === '/') return response.end();
  if (Date.now() < servesFrom && process.env.HANGS) return;
  if (Date.now() < servesFrom || existsSync(data + '/down')) return response.writeHead(503).end();
  if (request.method === 'PUT') return writeFileSync(data + '/new', text), renameSync(data + '/new', file), response.end();
  response.writeHead(existsSync(file) ? 200 : 404).end(existsSync(file) ? readFileSync(file) : '');
}).listen(port, host);`;

function run(ofTarget: object, more: object) {
  const cwd = mkdtempSync(join(root, 'run-'));
  const requests = { read: 'GET /{key}', write: 'PUT /{key} {value}', rate: 20 };
  const target = { start: 'node store.mjs {host} {port} {data} {peers}', ...requests, ...ofTarget };
  writeFileSync(join(cwd, 'store.mjs'), store);
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target, ...more }));
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [bundledCommand, 'run', '--config', 'chaos.json', '--out', 'out'],
    { cwd, env: { ...process.env, XDG_STATE_HOME: cwd }, encoding: 'utf8' },
  );
  const results: ChaosTestResults = JSON.parse(readFileSync(join(cwd, 'out/result.json'), 'utf8'));
  const detail = categoriesOf(results).flatMap(({ details }) => details)[0]!;
  const recovery = detail.checks.find(({ name }) => name === 'back-to-steady-state');
  return { ...detail, recovery, summary: results.summary, output: stdout + stderr };
}

const written = (...timeline: object[]) => [{ name: 'own/faults', timeline, checks: ['linearizable'] }];
const noNamespaces = await namespaces().unfit({
  ...fakeTarget,
  command: () => ({ executable: 'node', arguments: [] }),
});

describe('three nodes that promise to recover within 2 s', unless(noNamespaces), () => {
  const cluster = (env: object) => ({ nodes: 3, env, promises: { within: '2s' } });
  const partition = written({ at: '0s', for: '2s', nodes: ['n1'], fault: { partition: { shape: 'aside' } } });

  test('are late in split-brain where they take 3 s', { timeout: 180_000 }, () => {
    const { recovery, faults, output } = run(cluster({ LATE_MS: '3000' }), {
      environment: 'namespaces',
      experiments: ['network/split-brain'],
    });

    expect(recovery?.verdict, output).toBe('fail');
    expect(faults.filter(({ proof }) => proof.proved)).toHaveLength(3);
  });

  test('fail where one node hangs for 3 s, with that time in the check and the metrics', () => {
    const { recovery, metrics, summary, output } = run(cluster({ LATE_MS: '3000', HANGS: '1' }), {
      environment: 'namespaces',
      experiments: partition,
    });

    expect(recovery, output).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('n1') });
    expect(Object(recovery!.evidence[0]).tookMs).toBeCloseTo(metrics.healToRecovery!.value!);
    expect(metrics.healToRecovery!.value).toBeGreaterThan(2_500);
    expect(summary.mttr).toBeGreaterThan(2_500);
  });

  test('pass where they are back at once', () => {
    const { verdict, output } = run(cluster({ LATE_MS: '0' }), { environment: 'namespaces', experiments: partition });

    expect(verdict, output).toBe('pass');
  });
});

describe('one node', () => {
  const node = { nodes: 1, start: 'node store.mjs {host} {port} {data}', promises: { within: '2s' } };
  const marking = (undo: string) => ({
    mark: { inject: 'touch {data}/mark', verify: 'test -e {data}/mark', undo: ['sh', '-c', undo, '{data}'] },
  });
  const killed = { at: '0s', for: '3s', nodes: ['n1'], fault: 'crash' };

  test('fails where an undo breaks it, and its MTTR is a lower bound', () => {
    const { verdict, summary, output } = run(node, {
      faults: marking('rm -f "$0/mark"; touch "$0/down"'),
      experiments: written({ at: '0s', for: '500ms', fault: 'mark' }),
    });

    expect(verdict, output).toBe('fail');
    expect(summary).toMatchObject({ mttr: null, metrics: { mttr: { atLeast: expect.any(Number) } } });
    expect(output).toMatch(/^MTTR +> /m);
  });

  test('gets a fault on its disk while it is down', () => {
    const { verdict, faults, output } = run(node, {
      faults: marking('rm -f "$0/mark"'),
      experiments: written(killed, { at: '1s', for: '200ms', nodes: ['n1'], fault: 'mark' }),
    });

    expect(verdict, output).toBe('pass');
    expect(faults[1]!.injectedAtMs).toBeLessThan(faults[0]!.removalAtMs!);
  });

  test('gives no verdict where it should be paused while it is down', () => {
    const { verdict, reason } = run(node, {
      experiments: written(killed, { at: '1s', for: '200ms', nodes: ['n1'], fault: 'pause' }),
    });

    expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('it missed its time')]);
  });
});
