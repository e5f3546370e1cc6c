import {
  bandwidth,
  type Cluster,
  type Fault,
  latency,
  packetLoss,
  partition,
  RunHealing,
  resetLinks,
  shortConnections,
  stallLinks,
} from '@qflow/core';
import { flood, type MessageFaultOptions, messageFault } from '@qflow/plugin';
import { describe, expect, test } from 'vitest';
import { simulation } from '../simulation/simulation.ts';
import { fakeTarget } from './fake-target.ts';
import { liveHistory } from './live-history.ts';

const nodes = { names: ['n1', 'n2'] };
const message = (what: MessageFaultOptions['what']): Fault => messageFault({ nodes, what, share: 0.3 });

async function deployed(): Promise<Cluster> {
  return simulation().deploy({ target: fakeTarget(), size: 4, seed: 1, runId: 'faults', history: liveHistory() });
}

const healingOf = (cluster: Cluster): RunHealing =>
  new RunHealing({ journal: { write: async () => undefined }, clock: cluster.clock, undo: (one) => cluster.undo(one) });

describe('faults of links', () => {
  test.each<readonly [string, Fault]>([
    ['partition', partition({ nodes, shape: 'aside' })],
    ['one-way partition', partition({ nodes, way: 'from' })],
    ['flapping partition', partition({ nodes, flapping: { cutMs: 200, wholeMs: 100 } })],
    ['ring', partition({ nodes: 'all', shape: 'ring' })],
    ['bridge', partition({ nodes: { names: ['n1'] }, shape: 'bridge' })],
    ['regions', partition({ nodes: 'all', shape: { regions: [2, 1, 1], between: [[0, 1]] } })],
    ['latency', latency({ nodes, delayMs: 40, jitterMs: 20 })],
    ['flood', flood({ nodes, bytesPerSecond: 500_000 })],
    ['jitter', latency({ nodes, delayMs: 0, jitterMs: 50 })],
    ['bandwidth', bandwidth({ nodes, bytesPerSecond: 100_000 })],
    ['packet loss', packetLoss({ nodes, share: 0.1 })],
    ['heavy packet loss', packetLoss({ nodes, share: 0.3 })],
    ['reset', resetLinks({ nodes })],
    ['stall', stallLinks({ nodes })],
    ['short connections', shortConnections({ nodes, bytes: 1_000 })],
    ['message loss', message('loss')],
    ['message duplication', message('duplication')],
    ['message reordering', message('reordering')],
    ['message corruption', message('corruption')],
  ])('%s: the probe sees the harm, and its healing', async (_, fault) => {
    const cluster = await deployed();
    const healing = healingOf(cluster);
    const victims = fault.nodes === 'all' ? cluster.nodes : cluster.nodes.filter(({ name }) => isNamed(fault, name));
    const captured = await fault.inject(cluster, victims, healing);
    const injectedNs = cluster.clock.nowNs();
    const proof = await fault.prove(cluster, victims, captured);
    expect(proof).toMatchObject({ proved: true });
    // On virtual time. A fault lasts from its proof on, so a slow proof carries it into the next fault of a timeline.
    expect((cluster.clock.nowNs() - injectedNs) / 1e6).toBeLessThanOrEqual(1_500);
    expect(await fault.proveHealed!(cluster, victims, captured)).toMatchObject({ proved: false });
    await healing.now();
    expect(await fault.proveHealed!(cluster, victims, captured)).toMatchObject({ proved: true });
    expect(await cluster.residue()).toEqual([]);
    await cluster.stop();
  });

  test.each<readonly [string, Fault]>([
    ['partition', partition({ nodes, shape: 'aside' })],
    ['latency', latency({ nodes, delayMs: 40 })],
    ['flood', flood({ nodes, bytesPerSecond: 500_000 })],
    ['bandwidth', bandwidth({ nodes, bytesPerSecond: 100_000 })],
    ['packet loss', packetLoss({ nodes, share: 0.1 })],
    ['reset', resetLinks({ nodes })],
    ['short connections', shortConnections({ nodes, bytes: 1_000 })],
    ['message loss', message('loss')],
    ['message duplication', message('duplication')],
    ['message reordering', message('reordering')],
  ])('%s that does nothing is not proved', async (_, fault) => {
    const cluster = await deployed();
    const links = { ...cluster.links!, apply: async () => undefined };
    const idle: Cluster = { ...cluster, links };
    const victims = cluster.nodes.slice(0, 2);
    const captured = await fault.inject(idle, victims, healingOf(cluster));

    expect(await fault.prove(idle, victims, captured)).toMatchObject({ proved: false });
    await cluster.stop();
  });
});

test('a flood is proved by the links between those that run, whoever is down meanwhile', async () => {
  const cluster = await deployed();
  const healing = healingOf(cluster);
  const fault = flood({ nodes: 'all', bytesPerSecond: 500_000 });
  const captured = await fault.inject(cluster, cluster.nodes, healing);
  await healing.register({ undo: 'processes.start', node: 'n4' });
  await cluster.processes!.kill(cluster.nodes[3]!);

  expect(await fault.prove(cluster, cluster.nodes, captured)).toMatchObject({ proved: true });
  await healing.now();
  await cluster.stop();
});

test('latency is not proved where links that are left alone are as slow', async () => {
  const cluster = await deployed();
  const slow: Cluster = {
    ...cluster,
    links: {
      ...cluster.links!,
      apply: async () => undefined,
      async probe(request) {
        const measured = await cluster.links!.probe(request);
        // Only the measuring of the proof, which has more messages, is slow: all of it.
        const addedMs = request.count > 3 ? 60 : 0;
        return measured.map((link) => ({ ...link, delaysMs: link.delaysMs.map((tookMs) => tookMs + addedMs) }));
      },
    },
  };
  const fault = latency({ nodes: { names: ['n1'] }, delayMs: 40 });
  const victims = cluster.nodes.slice(0, 1);
  const captured = await fault.inject(slow, victims, healingOf(cluster));

  expect(await fault.prove(slow, victims, captured)).toMatchObject({ proved: false });
  await cluster.stop();
});

test('healing is proved by what is said again, where a connection had died and nobody knew', async () => {
  const cluster = await deployed();
  const healing = healingOf(cluster);
  const fault = partition({ nodes, shape: 'aside' });
  const victims = cluster.nodes.slice(0, 2);
  const captured = await fault.inject(cluster, victims, healing);
  await healing.now();
  const asked: number[] = [];
  const dialling: Cluster = {
    ...cluster,
    links: {
      ...cluster.links!,
      async probe(request) {
        asked.push(request.links.length);
        const found = await cluster.links!.probe(request);
        return found.map((link, place) => (asked.length === 1 && place === 0 ? { ...link, arrived: 0 } : link));
      },
    },
  };

  expect(await fault.proveHealed!(dialling, victims, captured)).toMatchObject({ proved: true });
  expect(asked).toEqual([8, 1]);
  await cluster.stop();
});

test('healing is proved although the next fault comes to the same links while they are probed', async () => {
  const cluster = await deployed();
  const healing = healingOf(cluster);
  const victims = cluster.nodes.slice(0, 2);
  const fault = partition({ nodes, shape: 'aside' });
  const captured = await fault.inject(cluster, victims, healing);
  await healing.now();
  let next: Promise<unknown> | undefined;
  const harmed: Cluster = {
    ...cluster,
    links: {
      ...cluster.links!,
      async probe(request) {
        next ??= partition({ nodes: { names: ['n1'] }, shape: 'aside' }).inject(cluster, victims.slice(0, 1), healing);
        await next;
        return cluster.links!.probe(request);
      },
    },
  };

  expect(await fault.proveHealed!(harmed, victims, captured)).toMatchObject({ proved: true });
  await cluster.stop();
});

const isNamed = ({ nodes: selection }: Fault, name: string): boolean =>
  typeof selection === 'object' && 'names' in selection && selection.names.includes(name);
