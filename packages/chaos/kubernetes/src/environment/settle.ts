import { startsWithinHint } from '@qflow/host';
import { nullOn } from './kubectl.ts';
import { titleOf } from './objects.ts';
import { evictionOf } from './pod-control.ts';
import { podsOf, type Replica, replicasOf } from './replicas.ts';
import type { Session } from './session.ts';
import { untilClear } from './watch.ts';

/** Resolves with the replicas once each has a ready pod, and there is no other. */
export async function settle(session: Session, withinMs: number, signal?: AbortSignal): Promise<readonly Replica[]> {
  const { workloads, watch, kubectl, crashed } = session;
  const replicas = () => replicasOf(workloads, watch.items.values());
  function obstacle(): string | null {
    const other = workloads.find((one) => podsOf(one, watch.items.values()).length !== one.service.nodes.length);
    if (other !== undefined)
      return `${titleOf(other.controller)} does not have its ${other.service.nodes.length} selected pods`;
    return replicas().find((replica) => replica.obstacle !== null)?.obstacle ?? null;
  }
  const ready = (also: () => string | null = () => null) =>
    untilClear(() => also() ?? obstacle(), { withinMs, everyMs: 100, signal }).catch((error: Error) => {
      throw signal?.aborted ? error : new Error(`${error.message}; ${startsWithinHint}`);
    });

  await ready();
  // Each crash doubles a pod's back-off. A new pod starts without one, so earlier experiments do not slow this one.
  for (const { pod, workload } of replicas()) {
    const { uid, name } = pod!.metadata;
    if (!crashed.delete(uid) || !(workload.hasClaims || isStateless(workload))) continue;
    const evicted = await kubectl
      .create(...evictionOf(pod!))
      .catch(nullOn('Forbidden', 'TooManyRequests', 'InternalError'));
    if (evicted !== null) await ready(() => (watch.items.has(uid) ? `pod ${name} still terminates` : null));
  }
  return replicas();
}

const isStateless = ({ service }: Replica['workload']): boolean =>
  service.volatile !== true && service.nodes.length > 1;
