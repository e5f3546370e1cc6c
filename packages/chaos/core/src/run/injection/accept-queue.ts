import type { Cluster } from '../../cluster/cluster.ts';
import { connectionsHeld } from '../../cluster/harms/connections-held.ts';
import type { Injection } from './injection.ts';

const ANSWERS_WITHIN_MS = 1_000;
const POLL_MS = 50;

export const holdsConnections = ({ opportunity }: Injection): boolean =>
  opportunity.entry.fault.needs.includes(connectionsHeld.name);

/**
 * Waits until the victims of held connections answer a new one, or the time is over. The closed connections stay in a slow server's
 * accept queue for seconds, and a fault of another kind would not reach the server through them. The wait is no part of the heal, so it counts
 * against the bound of a recovery.
 */
export async function untilAcceptQueueIsEmpty(
  cluster: Cluster,
  { victims, state }: Injection,
  withinMs: number,
  signal: AbortSignal,
): Promise<void> {
  if (state !== 'healed') return;
  const endNs = cluster.clock.nowNs() + withinMs * 1e6;
  while (!signal.aborted && cluster.clock.nowNs() < endNs) {
    const silent = (await cluster.observe(ANSWERS_WITHIN_MS)).filter(({ answered }) => !answered);
    if (!silent.some(({ node }) => victims.some(({ name }) => name === node.name))) return;
    await cluster.clock.sleep(POLL_MS, signal).catch(() => undefined);
  }
}
