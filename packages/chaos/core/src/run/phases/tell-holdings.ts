import type { Stage } from '../stage.ts';

/**
 * Writes down what each node holds, as node events `resources`, and how much the links have carried from it to its peers so
 * far, as `traffic` with `{sentBytes}`: each where that can be told.
 */
export async function tellHoldings({ cluster, history }: Pick<Stage, 'cluster' | 'history'>): Promise<void> {
  const time = cluster.clock.nowNs();
  for (const [node, value] of (await cluster.holdings?.()) ?? []) {
    // What the environment says of it, so it is true whatever the node is.
    history.nodeEvent({ node, event: 'resources', value: { ...value }, honest: true, time });
  }
  // Who carries what may be gone by now, and nothing else depends on it.
  const carried = (await cluster.links?.traffic?.().catch(() => [])) ?? [];
  for (const { name: node } of carried.length === 0 ? [] : cluster.nodes) {
    const sentBytes = carried.reduce((sum, { from, bytes }) => sum + (from === node ? bytes : 0), 0);
    history.nodeEvent({ node, event: 'traffic', value: { sentBytes }, honest: true, time });
  }
}
