import { memoryLimited } from '@qflow/core';
import { measuredCluster } from './cluster.ts';
import type { Figure } from './figure.ts';
import { type Load, writes } from './writes.ts';

const large = { valueBytes: 30_000 };
const ratePerSecond = 100;
const megabytes = 60;

/** Large writes, and what is left of them while one node may take little more memory. */
export async function room(): Promise<Figure[]> {
  await using measured = await measuredCluster(4);
  const { cluster } = measured;
  const before = await writes(cluster, ratePerSecond, large);

  const victim = cluster.nodes[1]!;
  await cluster.harms!.apply(memoryLimited, victim, { megabytes });
  const meanwhile = await writes(cluster, ratePerSecond, { ...large, measuredMs: 60_000 });
  const state = await cluster.processes!.state(victim);

  const figure = (what: string, { perSecond, done, failed, p50Ms, p99Ms }: Load, bound: number): Figure => ({
    what,
    measured: perSecond,
    unit: 'a second',
    reach: { bound, side: 'at least' },
    samples: done,
    note: `${failed} failed; p50 ${p50Ms.toFixed(0)} ms, p99 ${p99Ms.toFixed(0)} ms`,
  });
  const during = figure(
    `the same for a minute, while one node has ${megabytes} MB of room`,
    meanwhile,
    Math.round(0.7 * before.perSecond),
  );
  return [
    figure('4 nodes, writes of 30 KB', before, 0.95 * ratePerSecond),
    { ...during, note: `${during.note}; that node is ${state} in the end` },
  ];
}
