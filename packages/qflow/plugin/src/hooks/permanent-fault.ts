import type { ClusterNode, HookContext, PlannedOperation } from '@qflow/core';

const LOOK_EVERY_MS = 2_000;
const OBSERVE_WITHIN_MS = 1_000;
/** Documents have no height to wait for, so they get this time. The check excuses nodes that still receive some. */
const SETTLES_MS = 10_000;
/** A node that makes no block final for this long has no backlog, or is stuck. */
const IDLE_MS = 5_000;
/** A node that has not caught up by then counts as stuck. */
const FOR_GOOD_MS = 60_000;

/**
 * The end of a permanent-fault run: only its lasting faults are in force, and the healthy nodes get time to catch up. Then it writes down how far each
 * is, as node events `besieged`, and reads everything through each of them.
 */
export async function holdOut(run: HookContext): Promise<void> {
  const { cluster, history, signal } = run;
  if (run.endsWith !== 'permanent-fault') return;
  const sick = run.unhealed().flatMap((nodes) => (nodes.length < cluster.nodes.length ? nodes : []));
  const isHealthy = ({ name }: ClusterNode): boolean => !sick.includes(name);
  const look = async () => (await cluster.observe(OBSERVE_WITHIN_MS)).filter(({ node }) => isHealthy(node));

  let seen = await look();
  const reached = Math.max(0, ...seen.map(({ height = 0 }) => height));
  const isBehind = (): boolean => seen.some(({ height = 0 }) => height < reached);
  let waitedMs = 0;
  for (; waitedMs < (isBehind() ? FOR_GOOD_MS : SETTLES_MS); waitedMs += LOOK_EVERY_MS) {
    await cluster.clock.sleep(LOOK_EVERY_MS, signal);
    seen = await look();
  }
  for (const { node, height = 0 } of seen) {
    const value = { height, reached, waitedMs, sick, tolerated: cluster.tolerance };
    history.nodeEvent({ node: node.name, event: 'besieged', value, honest: true, time: cluster.clock.nowNs() });
  }
  // A signal would end the flows that the final reads want to find waiting.
  const reads = run.finalReads().filter(({ f }) => f !== 'signal');
  const healthy = cluster.nodes.filter(isHealthy);
  const unserved = await run.read(reads, healthy);
  // Nodes share their backlog, so a read is alone only while no other node gets one.
  for (const [place, node] of healthy.entries()) await readInTurn(run, node, unserved[place]!);
}

/** A node may turn away part of many reads that come at once. It owes an answer to one that comes alone. */
async function readInTurn(run: HookContext, node: ClusterNode, reads: readonly PlannedOperation[]): Promise<void> {
  const { clock } = run.cluster;
  const endNs = clock.nowNs() + FOR_GOOD_MS * 1e6;
  for (const read of reads) {
    if (clock.nowNs() >= endNs) return;
    if ((await run.read([read], [node])).flat().length === 0) continue;
    // Flows and reads that timed out may still fill the backlog, so this read may not have been alone.
    await untilIdle(run, node, endNs);
    await run.read([read], [node]);
  }
}

async function untilIdle({ cluster, signal }: HookContext, { name }: ClusterNode, endNs: number): Promise<void> {
  const height = async () => (await cluster.observe(OBSERVE_WITHIN_MS)).find(({ node }) => node.name === name)?.height;
  while (cluster.clock.nowNs() < endNs) {
    const before = await height();
    await cluster.clock.sleep(IDLE_MS, signal);
    if ((await height()) === before) return;
  }
}
