import { clusterNodesOf, type LinkControl } from '@qflow/core';
import {
  agentCommand,
  type CallProxies,
  type Closing,
  type ContainerNetwork,
  containerCalls,
  containerLinks,
  needsProxies,
  openCallProxies,
  PROXY_GROUP,
  withProxies,
} from '@qflow/environments/containers';
import { ProjectEgress } from './egress.ts';
import { openGateway } from './gateway.ts';
import { type Inspection, placementOf } from './inspection.ts';
import { helperRun, sidecarOptions } from './labels.ts';
import type { Site } from './project.ts';

export type Network = ReturnType<typeof projectNetwork>;

/**
 * The sidecars of a project, with their rules and proxies.
 * @param containerOf gives undefined until the project has started
 */
export function projectNetwork(
  site: Site,
  containerOf: (node: string) => Inspection | undefined,
  onLost: (reason: string) => void,
  closing: Closing,
) {
  const { target, size, history, tapsCalls = false } = site.request;
  const { services = [] } = target;
  let holders: ReadonlyMap<string, Inspection> = new Map();
  let proxies: CallProxies | undefined;
  const ownerOf = (node: string) => holders.get(node) ?? containerOf(node);

  const network: ContainerNetwork = {
    nodes: clusterNodesOf(target, size).map(({ name }) => name),
    history,
    locate: (node) => (ownerOf(node) === undefined ? null : placementOf(ownerOf(node)!)),
    async spawn(node) {
      const group = holders.has(node) ? [`--user=0:${PROXY_GROUP}`] : [];
      const options = [...sidecarOptions, ...group, `--network=container:${ownerOf(node)!.Id}`];
      return site.engine.spawn(helperRun(site, 'sidecar', options, agentCommand));
    },
    onLost: (_, reason) => onLost(reason),
  };
  const links = containerLinks(network);
  closing.add('the sidecars', links.close);
  const { deployment } = site.project;
  const egress = new ProjectEgress(network, links, deployment?.outside);

  return {
    links,
    egress,
    /** The container that has the addresses and ports of a node. */
    ownerOf: (node: string): Inspection => ownerOf(node)!,

    async closeOutside(gateway: Inspection): Promise<void> {
      egress.gateway = await openGateway(site, gateway, closing);
      void egress.gateway.ended.then((reason) => onLost(`the gateway container was lost: ${reason}`));
      await egress.pass(true);
    },

    async openProxies(started: typeof holders): Promise<void> {
      holders = started;
      try {
        proxies = await openCallProxies(links, network, services, tapsCalls);
        closing.add('the proxies', proxies.close);
      } catch (error) {
        if (needsProxies(site.request))
          throw new Error(`the calls cannot be led through proxies: ${(error as Error).message}`);
      }
    },

    control(): LinkControl {
      const packets = { ...links, calls: containerCalls(links, network, services) };
      return proxies === undefined ? packets : withProxies(packets, proxies, history);
    },

    /** Gives every node its sidecar, once all have started. */
    async serve(): Promise<void> {
      await Promise.all(network.nodes.filter(network.locate).map(links.sidecar));
      await Promise.all([links.refresh(), proxies?.serve(), egress.onStarted(Boolean(deployment?.jobs.length))]);
    },
  };
}
