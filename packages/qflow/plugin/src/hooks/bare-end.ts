import type { HookContext } from '@qflow/core';
import { blocksAt } from './blocks-on-disk.ts';

const LOOK_EVERY_MS = 2_000;
const OBSERVE_WITHIN_MS = 1_000;

/**
 * Some nodes are still dead when the load has ended. Until they are back, it writes down what the others have, as node events
 * `standing`.
 */
export async function watchBareEnd({ cluster, history, endsWith, signal }: HookContext): Promise<void> {
  if (endsWith !== 'bare-quorum') return;
  const slept = (delayMs: number): Promise<boolean> =>
    cluster.clock.sleep(delayMs, signal).then(
      () => true,
      () => false,
    );
  while (await slept(LOOK_EVERY_MS)) {
    const living = (await cluster.observe(OBSERVE_WITHIN_MS)).filter(({ answered }) => answered);
    const time = cluster.clock.nowNs();
    for (const { node, ...observed } of living) {
      const { documents = null, events: delivered = null } = observed.digests ?? {};
      const blocks = await blocksAt(cluster, node);
      const value = { documents, delivered, blocks, of: cluster.nodes.length };
      history.nodeEvent({ node: node.name, event: 'standing', value, honest: true, time });
    }
  }
}
