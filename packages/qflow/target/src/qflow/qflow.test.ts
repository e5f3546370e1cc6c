import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cluster, recordHistory } from '@qflow/core';
import { type Rules, soundRules } from '@qflow/engine';
import { simulation } from '@qflow/environments';
import { expect, onTestFinished, test, vi } from 'vitest';
import { registerTargetCompliance } from '../compliance/target-compliance.ts';
import type { QflowOptions } from './options.ts';
import { qflow } from './qflow.ts';

registerTargetCompliance('qflow', qflow, simulation);

const deploy = (seed: number, options: QflowOptions = {}): Promise<Cluster> =>
  simulation().deploy({ target: qflow(options), size: 4, seed, runId: 'test', history: recordHistory() });

/** Contended writes while a node drawn from the cluster's randomness dies and comes back. */
async function fingerprintOf(seed: number): Promise<string> {
  const cluster = await deploy(seed);
  const load = cluster.nodes.map(async (node, place) => {
    const client = cluster.client(node);
    for (let sequence = 0; sequence < 20; sequence += 1) {
      await client.apply({ f: 'write', key: 'a', value: `${place}-${sequence}` }, 1_000);
    }
  });
  const victim = cluster.nodes[cluster.random.between(0, 3)]!;
  await cluster.clock.sleep(cluster.random.between(1, 100));
  await cluster.processes!.kill(victim);
  await cluster.clock.sleep(500);
  await cluster.processes!.start(victim);
  await Promise.all(load);
  await cluster.stop();
  return cluster.fingerprint!();
}

test('its nodes are labelled as started by the run, and as the machine is', async () => {
  vi.stubEnv('QFLOW_CHAOS_LABELS', 'stage=staging,team=shop');
  expect(await qflow().labels!(0)).toEqual({ origin: 'run', stage: 'staging', team: 'shop' });
  vi.unstubAllEnvs();
  expect(await qflow().labels!(0)).toEqual({ origin: 'run' });
});

test('a simulated run follows from its seed', async () => {
  for (const seed of [1, 2, 3]) {
    expect(await fingerprintOf(seed)).toBe(await fingerprintOf(seed));
  }
  expect(await fingerprintOf(1)).not.toBe(await fingerprintOf(2));
});

const early: Rules = { ...soundRules, consensus: { ...soundRules.consensus, answersWhen: 'submitted' } };

test.each([
  [
    'tells an answer without a proof from a proven one',
    { rules: early },
    { type: 'info', error: expect.stringContaining('forged answer of n1') },
  ],
  ['takes it when it is told to trust nodes', { rules: early, trustsNodes: true }, { type: 'ok' }],
])('a client %s', async (_, options, expected) => {
  const cluster = await deploy(1, options);
  const outcome = await cluster.client(cluster.nodes[0]!).apply({ f: 'write', key: 'a', value: 'x' }, 1_000);
  await cluster.stop();

  expect(outcome).toMatchObject(expected);
});

test.each([
  [undefined, 1],
  [20_000, 1],
  [42_600, 5],
  [3_600_000, 32],
])('real nodes that are harmed for %s ms have pieces of %i KiB in their snapshots', async (harmMs, kibibytes) => {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-pieces-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const linkAddress = () => ({ host: '127.0.0.1', port: 1 });
  const prepared = await qflow().prepare({ size: 4, seed: 1, directory, linkAddress, harmMs });
  const words = prepared.command!(0).arguments;
  const { snapshots } = JSON.parse(readFileSync(words[words.indexOf('--config') + 1]!, 'utf8'));

  expect(snapshots.pieceBytes).toBe(kibibytes * 1024);
});

test('a client aborts an execution by the name that its start gave, as the healing of runaway steps does', async () => {
  const cluster = await deploy(1);
  const client = cluster.client(cluster.nodes[0]!);
  const steps = [{ id: 'wait', type: 'event-trigger', event: 'never', onSuccess: 'end' }];
  const flow = { id: 'waits', name: 'Waits', version: '1', owner: 'test', steps };
  expect(await client.apply({ f: 'create', key: 'waits', value: flow }, 5_000)).toMatchObject({ type: 'ok' });
  const started = await client.apply({ f: 'start', key: 'waits', value: null }, 5_000);
  const key = started.type === 'ok' ? String(started.value) : '';

  expect(await client.apply({ f: 'abort', key, value: null }, 5_000)).toMatchObject({ type: 'ok', value: 'aborted' });
  await cluster.stop();
});
