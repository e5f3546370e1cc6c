import type { Stage } from './stage.ts';
import { blocksAt } from './tell-holdings.ts';

const LOOK_EVERY_MS = 2_000;
const OBSERVE_WITHIN_MS = 1_000;

/**
 * Ends the load when the time of the harm is over, though some nodes are still dead. Until they are back, it writes down what the
 * others have, as node events `standing`.
 */
export async function watchBareEnd(stage: Stage, signal: AbortSignal): Promise<void> {
  const { cluster, history, schedule, experiment } = stage;
  if (experiment.configuration?.endsBare !== true) return;
  const slept = (delayMs: number): Promise<boolean> =>
    cluster.clock.sleep(delayMs, signal).then(
      () => true,
      () => false,
    );
  if (!(await slept(schedule.harmMs))) return;
  // The recovery waits for the open operations.
  stage.load!.stop().catch(() => undefined);
  while (await slept(LOOK_EVERY_MS)) {
    const living = (await cluster.observe(OBSERVE_WITHIN_MS)).filter(({ answered }) => answered);
    const time = cluster.clock.nowNs();
    for (const { node, documents = null, delivered = null } of living) {
      const blocks = await blocksAt(cluster, node);
      const value = { documents, delivered, blocks, of: cluster.nodes.length };
      history.nodeEvent({ node: node.name, event: 'standing', value, honest: true, time });
    }
  }
}
