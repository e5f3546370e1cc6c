import { TookTooLong } from '../../cluster/bounded.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type ArmedStop, stopArmed } from '../../cluster/harms/stop-armed.ts';
import type { Healing } from '../../cluster/healing.ts';
import type { NodeSelection } from '../../cluster/selection.ts';
import { control, harmEach } from '../../faults/fault-options.ts';
import type { Injection } from './injection.ts';

const POLL_MS = 10;
/** How often others are chosen where those that are armed do not get to the event. */
const TRIES = 3;

/** A node is being harmed by another fault, or is gone by it for now. */
export class NodeIsAwaited extends Error {
  override readonly name = 'NodeIsAwaited';

  constructor(node: string) {
    super(`${node} is under another fault, and has not come back`);
  }
}

/** Whether the victims are certain nodes, whatever happens to them; roles never pick those that are harmed. */
export const isByName = (nodes: NodeSelection): boolean =>
  typeof nodes === 'object' && ('names' in nodes || 'sameAs' in nodes);

/**
 * How many choices of victims an armed fault has: several where a role chooses them, such as a leader that is passed over
 * before it proposes. One where the event has to come several times, for the count begins anew with each choice.
 */
export function triesOf({ nth }: ArmedStop, nodes: NodeSelection): number {
  return nth === 1 && (nodes === 'leader' || (typeof nodes === 'object' && 'role' in nodes)) ? TRIES : 1;
}

/**
 * Arms the victims to stop their own processes at an event, and waits until the kernel says that all of them have.
 * @throws TookTooLong when one does not get there
 */
export async function armStops(
  cluster: Cluster,
  { victims, scope }: Pick<Injection, 'victims'> & { readonly scope: Healing },
  stop: ArmedStop,
  withinMs: number,
  signal: AbortSignal,
): Promise<void> {
  const processes = control(cluster, 'processes');
  await harmEach(cluster, victims, scope, stopArmed, () => stop);

  const endNs = cluster.clock.nowNs() + withinMs * 1e6;
  for (;;) {
    const states = await Promise.all(victims.map((node) => processes.state(node)));
    const running = victims.filter((_, place) => states[place] === 'running');
    if (running.length === 0) return;
    if (cluster.clock.nowNs() >= endNs) {
      throw new TookTooLong(`${running.map(({ name }) => name).join(', ')} until "${stop.event}"`, withinMs);
    }
    await cluster.clock.sleep(POLL_MS, signal);
  }
}
