import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { type ArmedStop, stopArmed } from '../cluster/harms/stop-armed.ts';
import type { Healing } from '../cluster/healing.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, faultDataSchema, harmEach, type OptionsOf } from './fault-options.ts';
import { provedState } from './proved-state.ts';

export const crashLoopSchema = faultDataSchema('crash-loop', {
  ...stopArmed.level.shape,
  /** How long the loop goes on, 10 s at most: less than an injection may take. */
  forMs: z.number().positive().max(10_000),
});

const POLL_MS = 4;
/** A node that came back is spared for so long at most. Else it would die at the same place of its start each time. */
const SPARED_MS = 250;

/**
 * Kills nodes whenever they report an event, and starts them again at once.
 *
 * Each life is spared for a moment, and then ends at its `nth` such event. After `forMs` the nodes are killed a last time, and the heal starts them.
 */
export function crashLoop({ nodes, event, nth, where, forMs }: OptionsOf<typeof crashLoopSchema>): Fault {
  const stop = { event, nth, ...(where === undefined ? {} : { where }) };
  const fields = Object.entries(where ?? {}).map(([field, value]) => ` with ${field} ${value}`);
  return {
    name: 'crash-loop',
    wording: { nodes: 'killed again and again' },
    data: { kind: 'crash-loop', nodes, ...stop, forMs },
    needs: ['processes.kill', 'processes.restart', 'trace.arm'],
    nodes,
    describe: () => `kill ${describeSelection(nodes)} again and again at "${event}"${fields.join(' and')}`,

    async inject(cluster, victims, healing) {
      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      const endNs = cluster.clock.nowNs() + forMs * 1e6;
      const loops = victims.map((node) => loop(cluster, node, healing, stop, endNs));
      // No loop may go on while the failure of another is healed.
      await Promise.allSettled(loops);
      return Promise.all(loops);
    },

    prove: (cluster, victims, deathsAtEvent) => provedState(cluster, victims, 'gone', { deathsAtEvent }),
  };
}

/** Leaves the node dead. Gives back how often it died at the event. */
async function loop(
  cluster: Cluster,
  node: ClusterNode,
  healing: Pick<Healing, 'register'>,
  stop: ArmedStop,
  endNs: number,
): Promise<number> {
  const processes = control(cluster, 'processes');
  const isOver = (): boolean => cluster.clock.nowNs() >= endNs;
  for (let deaths = 0; ;) {
    await harmEach(cluster, [node], healing, stopArmed, () => stop);
    do await cluster.clock.sleep(POLL_MS);
    while (!isOver() && (await processes.state(node)) === 'running');
    if ((await processes.state(node)) === 'paused') deaths += 1;
    await processes.kill(node);
    if (isOver()) return deaths;
    await processes.start(node);
    await cluster.clock.sleep(SPARED_MS * cluster.random.unit() ** 2);
  }
}
