import { type ClusterNode, clusterNodesOf, type ProcessState } from '@qflow/core';
import { type ContainerStatus, hasEnded, isOwnedBy, isReady, type Pod, titleOf, whyNotReady } from './objects.ts';
import type { Pause } from './signals.ts';
import type { Workload } from './workloads.ts';

/** A node of the run: one place in a workload, which a succession of pods fills. */
export class Replica {
  readonly node: ClusterNode;
  readonly workload: Workload;
  pod: Pod | undefined;
  pause: Pause | undefined;
  /** The last container that the run has ended. Its status may show it as running for another second. */
  endedContainer: string | undefined;

  constructor(node: ClusterNode, workload: Workload) {
    this.node = node;
    this.workload = workload;
  }

  get status(): ContainerStatus | undefined {
    return this.pod?.status.containerStatuses?.find(({ name }) => name === this.workload.container.name);
  }

  get state(): ProcessState {
    const { status } = this;
    if (status?.state.running === undefined || status.containerID === this.endedContainer) return 'gone';
    return this.pause?.isStopped() === true ? 'paused' : 'running';
  }

  /** Why its Service would send it no requests, or null. */
  get obstacle(): string | null {
    if (this.pod === undefined) return `${titleOf(this.workload.controller)} has no pod for ${this.node.name}`;
    return this.state === 'running' && isReady(this.pod) ? null : whyNotReady(this.pod);
  }
}

export function replicasOf(workloads: readonly Workload[], pods: Iterable<Pod>): readonly Replica[] {
  const nodes = clusterNodesOf({ services: workloads.map(({ service }) => service) }, 0);
  const replicas = nodes.map(
    (node) => new Replica(node, workloads.find(({ service }) => service.name === node.service)!),
  );
  const all = [...pods];
  for (const workload of workloads) assignPods(replicas, workload, all);
  return replicas;
}

export const podsOf = ({ controller }: Workload, pods: Iterable<Pod>): readonly Pod[] =>
  [...pods].filter((pod) => isOwnedBy(pod, controller) && !hasEnded(pod));

/** A replica keeps its pod until that has ended. A StatefulSet fills the place by ordinal, a Deployment with any spare pod. */
export function assignPods(replicas: readonly Replica[], workload: Workload, pods: Iterable<Pod>): void {
  const { kind, metadata, spec } = workload.controller;
  const own = replicas.filter((replica) => replica.workload === workload);
  const unassigned = new Map(podsOf(workload, pods).map((pod) => [pod.metadata.uid, pod]));
  for (const replica of own) {
    const uid = replica.pod?.metadata.uid ?? '';
    replica.pod = unassigned.get(uid);
    unassigned.delete(uid);
  }
  const spare = [...unassigned.values()].filter((pod) => pod.metadata.deletionTimestamp === undefined);
  for (const [index, replica] of own.entries()) {
    const name = `${metadata.name}-${(spec.ordinals?.start ?? 0) + index}`;
    replica.pod ??= kind === 'Deployment' ? spare.shift() : spare.find((pod) => pod.metadata.name === name);
  }
}
