/**
 * Notices a fault that ends before its removal.
 *
 * A verification shows one moment. A clock jump of 4 s is verified after 0.1 s, and after 0.4 s the server replaces its worker by a
 * new program, which has the true time. So the run looks again for as long as the fault should last, and the fault counts only up to
 * the last look that found it. A fault may end with its node, as when another fault kills that. If the node goes on without it, the
 * experiment has not asked its question, and cannot pass.
 */
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import { lastingHarms } from '../../cluster/harms/table.ts';
import type { Fault } from '../../faults/fault.ts';
import type { FaultRecord } from '../../result/result.ts';
import type { Injection } from './injection.ts';

type Lapse = NonNullable<FaultRecord['lapse']>;

const POLL_MS = 250;
/** A fault's own look may run a program. */
const OWN_POLL_MS = 1_000;

const harmsOf = ({ needs }: Fault) =>
  lastingHarms.filter(({ name, by }) => by === 'environment' && needs.includes(name));

/**
 * To be called before the injection, since it notes the processes of the victims.
 * @returns keeps `injection.lapse` up to date until the removal begins or the run is over
 */
export function lapseWatcher(cluster: Cluster, injection: Injection, sinceStartMs: () => number) {
  const { fault } = injection.opportunity.entry;
  // A simulated fault lasts, and a further timer would change the replay.
  const canLapse = cluster.fingerprint === undefined && (fault.isInForce !== undefined || harmsOf(fault).length > 0);
  const incarnationOf = (node: ClusterNode) => cluster.processes?.identityOf(node).startTime;
  const incarnations = canLapse ? injection.victims.map(incarnationOf) : [];
  const isSame = (node: ClusterNode, place: number): boolean => incarnationOf(node) === incarnations[place];

  return async (isOver: () => boolean): Promise<void> => {
    const isDue = (): boolean => canLapse && injection.removalAtMs === undefined && !isOver();
    let seenAtMs = injection.injectedAtMs!;
    while (isDue()) {
      const atMs = sinceStartMs();
      // A look fails where a process ends meanwhile, and the next one tells.
      const cause = await causeOf(cluster, injection, injection.victims.filter(isSame)).catch(() => undefined);
      if (!isDue()) return;
      if (cause === null) seenAtMs = atMs;
      if (cause !== undefined) injection.lapse = cause === null ? undefined : { atMs: seenAtMs, cause };
      // After an exit, a wrapper may still start another server, which then escapes.
      if (cause === 'escape' || cause === 'verify') return;
      await cluster.clock.sleep(fault.isInForce === undefined ? POLL_MS : OWN_POLL_MS);
    }
  };
}

/** Null while the fault is in force. @param same the victims that have not been restarted */
async function causeOf(
  cluster: Cluster,
  { opportunity, victims, captured }: Injection,
  same: readonly ClusterNode[],
): Promise<Lapse['cause'] | null> {
  const { fault } = opportunity.entry;
  const { harms, processes } = cluster;
  for (const harm of harmsOf(fault)) {
    if (same.some((node) => harms?.escapes?.(harm, node))) return 'escape';
    const on = await harms?.on(harm);
    if (on !== undefined && !victims.some(({ name }) => on.includes(name))) return 'exit';
  }
  if (fault.isInForce === undefined || (await fault.isInForce(cluster, captured))) return null;
  const states = await Promise.all(same.map((node) => processes?.state(node)));
  return same.length < victims.length || states.includes('gone') ? 'exit' : 'verify';
}

const wordings = {
  escape: 'a process that it had not reached was serving',
  verify: 'its verification no longer showed it',
};

/** The record for the verdict, in which a fault that its node has outlived is not verified. */
export function unlessLapsed(fault: FaultRecord): FaultRecord {
  const { lapse, injectedAtMs, proof } = fault;
  if (lapse === undefined || lapse.cause === 'exit' || !proof.proved) return fault;
  const reason = `it did not last: after ${Math.round(lapse.atMs - injectedAtMs!)} ms ${wordings[lapse.cause]}`;
  return { ...fault, proof: { proved: false, reason } };
}
