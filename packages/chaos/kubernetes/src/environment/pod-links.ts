import type { HistoryRecorder } from '@qflow/core';
import { agentCommand, type ContainerLinks, containerCalls, containerLinks } from '@qflow/environments/containers';
import type { ServiceObject } from './objects.ts';
import type { Replica } from './replicas.ts';
import { clusterIpOf } from './routes.ts';
import type { SpawnBeside } from './sidecars.ts';
import { leadsTo } from './workloads.ts';

interface PodLinksOptions {
  readonly replicas: readonly Replica[];
  readonly services: readonly ServiceObject[];
  readonly history: HistoryRecorder;
  readonly spawnBeside: SpawnBeside;
  onLost(reason: string): void;
}

/** Rules between the selected pods, in an ephemeral container of each. */
export function podLinks({ replicas, services, history, spawnBeside, onLost }: PodLinksOptions): ContainerLinks {
  const byName = new Map(replicas.map((replica) => [replica.node.name, replica]));
  const virtualAddresses = services.flatMap((service) => {
    const address = clusterIpOf(service);
    const nodes = replicas.filter(({ workload }) => leadsTo(service, workload.controller)).map(({ node }) => node.name);
    return address === undefined || nodes.length === 0 ? [] : [{ address, nodes }];
  });

  function locate(node: string) {
    const pod = byName.get(node)?.pod;
    if (pod?.status.phase !== 'Running' || pod.metadata.deletionTimestamp || pod.spec.hostNetwork) return null;
    const addresses = (pod.status.podIPs ?? []).map(({ ip }) => ({ network: 'pods', address: ip }));
    return { incarnation: pod.metadata.uid, addresses };
  }

  const topology = { nodes: [...byName.keys()], locate, virtualAddresses: () => virtualAddresses };
  const links = containerLinks({
    ...topology,
    history,
    spawn(node) {
      const { pod, workload } = byName.get(node)!;
      return spawnBeside(pod!, workload.container, agentCommand);
    },
    onLost: (node, reason) => locate(node) !== null && onLost(reason),
  });
  const callers = new Set(replicas.map(({ workload }) => workload.service));
  return { ...links, calls: containerCalls(links, topology, [...callers]) };
}
