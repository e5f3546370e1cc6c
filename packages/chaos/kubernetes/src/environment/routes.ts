import type { Client, Cluster, ClusterNode, Observation, PreparedTarget } from '@qflow/core';
import type { Closing, Sidecar } from '@qflow/environments/containers';
import { observeAt, openTunnel } from '@qflow/environments/containers';
import type { ServiceObject } from './objects.ts';
import type { Replica } from './replicas.ts';

interface RoutesOptions {
  readonly replicas: readonly Replica[];
  readonly services: readonly ServiceObject[];
  readonly agent: Sidecar;
  readonly scheme: 'http' | 'https';
  readonly prepared: PreparedTarget;
  readonly closing: Closing;
}

/** Undefined for a headless Service. */
export const clusterIpOf = (service: ServiceObject | undefined): string | undefined =>
  service?.spec.clusterIP === 'None' ? undefined : service?.spec.clusterIP;

/** The ways of requests: clients dial the entry's Service, and observations dial each pod. All leave from the relay pod. */
export async function openRoutes(
  options: RoutesOptions,
): Promise<Required<Pick<Cluster, 'client' | 'observe' | 'locate'>>> {
  const { replicas, services, agent, scheme, prepared, closing } = options;
  const isServer = ({ workload }: Replica): boolean => workload.service.role === 'server';

  async function urlOf(protocol: string, port: number, address: () => string | undefined): Promise<string> {
    const opening = openTunnel(async () => {
      const host = address();
      if (host === undefined) throw new Error('the pod has no address');
      return { agent, host, port };
    });
    return `${protocol}://127.0.0.1:${(await closing.hold('a tunnel', opening, ({ close }) => close())).port}`;
  }

  const direct = await Promise.all(
    replicas.map((replica) => {
      const { route } = replica.workload;
      return route ? urlOf(isServer(replica) ? scheme : 'http', route.podPort, () => replica.pod?.status.podIP) : null;
    }),
  );
  const entry = replicas[0]!.workload.route!;
  const service = services.find(({ metadata }) => metadata.name === entry.service);
  if (service === undefined) throw new Error(`Service ${entry.service} is gone`);
  const balanced = clusterIpOf(service) && (await urlOf(scheme, entry.port, () => clusterIpOf(service)));

  /** Clients of a headless Service know a StatefulSet's pods by name, and find a Deployment's only while they are ready. */
  const isDialled = ({ workload, state, obstacle }: Replica): boolean =>
    workload.controller.kind === 'StatefulSet' ? state !== 'gone' : obstacle === null;
  const endpoints = () => replicas.map((replica, index) => balanced ?? (isDialled(replica) ? direct[index]! : null));
  const clients: Client[] = [];
  closing.add('the clients', async () => clients.map((client) => client.close()));

  async function observe(replica: Replica, withinMs: number): Promise<Observation> {
    const { node, state, obstacle } = replica;
    if (state === 'gone') return { node, answered: false, cause: obstacle! };
    if (!isServer(replica)) return { node, answered: state === 'running' };
    return observeAt(node, direct[node.index]!, prepared, withinMs);
  }

  return {
    observe: (withinMs) => Promise.all(replicas.map((replica) => observe(replica, withinMs))),
    locate: ({ index }: ClusterNode) => ({ url: direct[index] ?? null }),
    client({ index }) {
      const client = prepared.client!({ name: `client-${clients.length + 1}`, first: index, endpoints });
      clients.push(client);
      if (balanced === undefined) return client;
      return {
        close: () => client.close(),
        // The Service picks the pod, so no response may be credited to the node that the client was made for.
        apply: async (operation, withinMs) => ({
          ...(await client.apply(operation, withinMs)),
          node: `service/${entry.service}`,
        }),
      };
    },
  };
}
