import type { CloneKind } from '../../cluster/clones.ts';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { Healing } from '../../cluster/healing.ts';
import type { Proof } from '../fault.ts';
import { control } from '../fault-options.ts';

/** A peer may wait some seconds before it dials again. */
export const CONNECTS_WITHIN_MS = 20_000;
export const POLL_MS = 100;

/** Prepares one clone of each model, after its undo is written. Resolves with their names. */
export async function preparedClones(
  cluster: Cluster,
  models: readonly ClusterNode[],
  kind: CloneKind,
  healing: Healing,
): Promise<readonly string[]> {
  const clones = control(cluster, 'clones');
  const undos = models.map((model) => clones.newClone(model, kind));
  await Promise.all(undos.map((undo) => healing.register(undo)));
  // In turn, since each model stands still for its copy.
  for (const { on } of undos) await clones.prepare(on);
  return undos.map(({ on }) => on);
}

/** Waits until each clone has sent data to a peer. Over TCP that takes a connection which the peer has accepted. */
export async function provedConnected(cluster: Cluster, names: readonly string[]): Promise<Proof> {
  const clones = control(cluster, 'clones');
  const endNs = cluster.clock.nowNs() + CONNECTS_WITHIN_MS * 1e6;
  for (;;) {
    const ended = names.find((name) => !clones.isRunning(name));
    if (ended !== undefined) return { proved: false, reason: `${ended} has exited; see its log` };
    const packets = await Promise.all(names.map((name) => clones.sent(name)));
    const silent = names.find((_, place) => packets[place] === 0);
    if (silent === undefined) {
      return {
        proved: true,
        evidence: { packets: Object.fromEntries(names.map((name, place) => [name, packets[place]!])) },
      };
    }
    if (cluster.clock.nowNs() >= endNs) {
      return { proved: false, reason: `${silent} sent no data to any peer within ${CONNECTS_WITHIN_MS} ms` };
    }
    await cluster.clock.sleep(POLL_MS);
  }
}

export function provedEnded(cluster: Cluster, names: readonly string[]): Proof {
  const left = names.find((name) => control(cluster, 'clones').isRunning(name));
  return left === undefined
    ? { proved: true, evidence: { ended: [...names] } }
    : { proved: false, reason: `${left} still runs` };
}
