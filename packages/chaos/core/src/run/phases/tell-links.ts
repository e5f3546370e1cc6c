import { ofHonestNodes } from '../../cluster/services.ts';
import type { Stage } from '../stage.ts';

const EVERY_MS = 500;

/** Writes down twice a second whom each node says that it is linked to, as node events `links`, where a check wants to know. */
export async function tellLinks({ cluster, history, experiment }: Stage, signal: AbortSignal): Promise<void> {
  if (!experiment.checks.some(({ reads }) => reads?.includes('links'))) return;
  while (!signal.aborted) {
    for (const { node, answered, connected, condition } of ofHonestNodes(cluster, await cluster.observe(EVERY_MS))) {
      if (!answered || connected === undefined) continue;
      const value = { to: [...connected], condition: condition ?? null };
      history.nodeEvent({ node: node.name, event: 'links', value, honest: true, time: cluster.clock.nowNs() });
    }
    await cluster.clock.sleep(EVERY_MS, signal).catch(() => undefined);
  }
}
