import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, Cluster, ClusterNode } from '@qflow/core';
import { measuredCluster } from './cluster.ts';
import type { Figure } from './figure.ts';

const fetched = { blocks: 1_000, bytes: 64 * 1024 };
/** Each block is on two of four nodes: so each node has about 30 MiB of them. */
const copied = { blocks: 60, bytes: 1024 * 1024 };
/** Operations at one time. */
const atOnce = 16;

const keysOf = ({ blocks, bytes }: typeof fetched): readonly string[] =>
  Array.from({ length: blocks }, (_, place) => `b${place}/${bytes}`);

/** Has clients do the same with all keys, and fails with the first of them that fails. */
async function withAll(clients: readonly Client[], f: 'keep' | 'fetch', keys: readonly string[]): Promise<void> {
  const left = keys.values();
  const work = async (client: Client): Promise<void> => {
    for (const key of left) {
      const outcome = await client.apply({ f, key, value: null }, 30_000);
      if (outcome.type !== 'ok') throw new Error(`${f} ${key} ended in ${outcome.type}: ${outcome.error}`);
      if (f === 'fetch' && outcome.value !== 'right') throw new Error(`fetch ${key} gave ${outcome.value}`);
    }
  };
  await Promise.all(clients.map(work));
}

const clientsOf = (cluster: Cluster, nodes: readonly ClusterNode[]): readonly Client[] =>
  Array.from({ length: atOnce }, (_, place) => cluster.client(nodes[place % nodes.length]!));

/** Empties the disk of a node, starts it again, and waits until it has joined the others. */
async function renew(cluster: Cluster, node: ClusterNode): Promise<void> {
  await cluster.processes!.kill(node);
  await cluster.disks!.wipe(node);
  await cluster.processes!.start(node);
  const hasJoined = async (): Promise<boolean> => {
    const observed = await cluster.observe(1_000);
    return observed.every(({ height, connected = [] }) => {
      return height === observed[0]!.height && connected.length === cluster.nodes.length - 1;
    });
  };
  while (!(await hasJoined())) await sleep(20);
}

/** Waits until the disk of a node has these blocks again, with the same content. */
async function untilWhole(
  cluster: Cluster,
  node: ClusterNode,
  before: Readonly<Record<string, string>>,
): Promise<void> {
  const names = Object.keys(before);
  const disks = cluster.disks!;
  // Hashing all of them time and again would take the processor from the nodes.
  while ((await disks.usedBytes(node)) < names.length * copied.bytes) await sleep(20);
  for (;;) {
    const now = await disks.files!.digests(node, 'blocks');
    if (names.every((name) => now[name] === before[name])) return;
    await sleep(100);
  }
}

/** How soon a node without a disk gives blocks, and has its copies back. */
export async function blockCopies(): Promise<Figure[]> {
  return [await freshNode(), await lostDisk()];
}

async function freshNode(): Promise<Figure> {
  await using measured = await measuredCluster(4);
  const { cluster } = measured;
  const keys = keysOf(fetched);
  await withAll(clientsOf(cluster, cluster.nodes), 'keep', keys);
  const node = cluster.nodes[3]!;
  await renew(cluster, node);
  const clients = clientsOf(cluster, [node]);
  const startMs = performance.now();
  await withAll(clients, 'fetch', keys);
  return {
    what: `4 nodes, ${fetched.blocks} blocks of 64 KiB by a node with an empty disk`,
    measured: performance.now() - startMs,
    unit: 'ms',
    reach: { bound: 5_000, side: 'at most' },
    samples: 1,
    note: 'it fetches its own copies meanwhile',
  };
}

async function lostDisk(): Promise<Figure> {
  await using measured = await measuredCluster(4);
  const { cluster } = measured;
  await withAll(clientsOf(cluster, cluster.nodes), 'keep', keysOf(copied));
  const node = cluster.nodes[3]!;
  // What it holds only until the holders have it goes at once.
  await sleep(1_000);
  const before = await cluster.disks!.files!.digests(node, 'blocks');
  await cluster.processes!.kill(node);
  await cluster.disks!.wipe(node);
  const startMs = performance.now();
  await cluster.processes!.start(node);
  await untilWhole(cluster, node, before);
  return {
    what: `4 nodes, all ${Object.keys(before).length} MiB of a lost disk copied again, with the start of the node`,
    measured: performance.now() - startMs,
    unit: 'ms',
    reach: { bound: 10_000, side: 'at most' },
    samples: 1,
  };
}
