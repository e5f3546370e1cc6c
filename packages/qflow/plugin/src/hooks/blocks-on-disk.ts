import type { Cluster, ClusterNode, HookContext, Hooks } from '@qflow/core';
import { controlsOf } from '../controls/controls.ts';

/** Writes down the names of the blocks on each disk, as node events `blocks-on-disk`. */
export async function tellBlocks({ cluster, history }: HookContext): Promise<void> {
  for (const node of controlsOf(cluster).blocks === undefined ? [] : cluster.nodes) {
    const value = await blocksAt(cluster, node);
    history.nodeEvent({ node: node.name, event: 'blocks-on-disk', value, honest: true, time: cluster.clock.nowNs() });
  }
}

/** When a block is acknowledged, a node event `copies` names the disks that have it at that moment. */
export const tellCopies: NonNullable<Hooks['afterResponse']> = async (
  { cluster, history },
  { f, key = null },
  outcome,
) => {
  if ((f !== 'keep' && f !== 'pin') || outcome.type !== 'ok' || outcome.node === undefined) return;
  const disks = await Promise.all(cluster.nodes.map((node) => blocksAt(cluster, node)));
  const at = cluster.nodes.filter(({ index }) => disks[index]!.includes(String(outcome.value)));
  const value = { key, at: at.map(({ name }) => name), of: cluster.nodes.length };
  history.nodeEvent({ node: outcome.node, event: 'copies', value, honest: true, time: cluster.clock.nowNs() });
};

export const blocksAt = async (cluster: Cluster, node: ClusterNode): Promise<string[]> =>
  Object.keys((await controlsOf(cluster).blocks?.digests(node)) ?? {});
