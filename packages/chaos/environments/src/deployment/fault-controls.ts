import { type Cluster, type ClusterNode, connectionsHeld, type Machine } from '@qflow/core';
import { hostClock, identityText, stateOf } from '@qflow/host';
import { volumeFaults } from '../disks/volume-control.ts';
import { harmOf } from '../harm.ts';
import { slowing } from '../turns.ts';
import { backupControl } from './copies/backups.ts';
import { cloneControl } from './copies/clones.ts';
import type { DeployedNodes } from './deployed-nodes.ts';
import { diskControl } from './disk-control.ts';
import { heldConnections } from './held-connections.ts';
import type { Infrastructure } from './infrastructure.ts';
import { messageLinks } from './message-links.ts';
import type { NodeProcess } from './node-process.ts';
import { processControl } from './process-control.ts';

/** The members of a cluster through which faults act: on the runtime, the volumes, the network and the target's extension. */
export function faultControls(
  infrastructure: Infrastructure,
  { nodes, extension, told, onExit }: DeployedNodes,
  { client, startHelper }: Pick<Cluster, 'client'> & Pick<Machine, 'startHelper'>,
) {
  const { request, closing, directory, privateDirectory, runtime, network, prepared } = infrastructure;
  const { history } = request;
  const nodeOf = (node: ClusterNode): NodeProcess => nodes[node.index]!;
  const processes = processControl(nodeOf, history);
  const disks = diskControl(nodeOf, directory, history);
  const clones = network.clone && cloneControl(infrastructure, nodeOf);
  const links = messageLinks({ links: network.links, nodes, told, asked: prepared.messages, history });

  const turns = slowing((node) => nodeOf(node).instance().turns());
  const connections = heldConnections(nodeOf, (node) => network.peerAddress?.(node.index) ?? nodeOf(node).link());
  const resources = runtime.resources?.(nodes);
  onExit((name) => {
    turns.forget(name);
    connections.forget(name);
    resources?.onExit(name);
  });
  closing.add('the faults in force', () => Promise.all([turns.close(), connections.close(), resources?.close()]));
  const volumes = volumeFaults(nodes, history);
  closing.add('the disks', volumes.close);

  const shared = { nodes: nodes.map(({ node }) => node), disks, history };
  const machine: Machine = { startHelper, portsOf: (node) => portsOf(nodeOf(node)) };
  const extended = extension.start({ ...shared, clock: hostClock, client, selfInjected: told.means, machine });
  closing.add("the target's extension", extension.close);

  const harms = harmOf({
    ...{ ...shared, processes, links, extended, turns },
    own: (name) => told.means(name),
    others: { ...resources?.means, ...volumes.means, ...clones?.means, [connectionsHeld.name]: connections },
    lives(process) {
      const node = nodes.find(({ identity }) => identityText(identity()) === identityText(process));
      return (node?.state() ?? stateOf(process)) !== 'gone';
    },
  });
  return {
    processes,
    disks,
    volumes: volumes.control,
    links,
    backups: backupControl(nodeOf, privateDirectory, history),
    ...(clones && { clones: clones.control }),
    harms,
    controls: { ...extended.controls, ...prepared.controls?.(history, (node) => nodeOf(node).endpoint()) },
    ...(resources && { holdings: resources.usage }),
  };
}

function portsOf(node: NodeProcess): ReturnType<Machine['portsOf']> {
  const [endpoint, link] = [node.endpoint(), node.link()];
  if (endpoint === null || link === undefined || node.state() === 'gone') return null;
  return { peers: link.port, api: Number(new URL(endpoint).port) };
}
