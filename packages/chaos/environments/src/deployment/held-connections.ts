import type { ClusterNode, Listening, ProcessIdentity } from '@qflow/core';
import { NodeIsDown, stateOf } from '@qflow/host';
import { type Crowd, crowdAt } from './idle-connections.ts';
import type { NodeProcess } from './node-process.ts';
import type { Outsider } from './outsider.ts';

interface Held {
  readonly process: ProcessIdentity;
  /** By what they are connected to. */
  readonly crowds: Readonly<Record<string, Crowd>>;
}

/** Strangers at a time who come to a node that may have room: as many as one that is busy can hear out. */
const atOnce = { api: 31, peers: 15 };

/** Once one was turned away, there is always one more who tries. */
function strangersAt(address: string, together: number): Crowd {
  const crowd: Crowd = crowdAt(address, () => (crowd.turnedAway() > 0 ? 0 : together), true);
  return crowd;
}

/** Connects to nodes past every rule of their links. @param linkOf where the peers of a node reach it */
export function heldConnections(
  nodeOf: (node: ClusterNode) => Pick<NodeProcess, 'identity' | 'endpoint'>,
  linkOf: (node: ClusterNode) => Listening['link'] | undefined,
): Outsider {
  const held = new Map<string, Held>();
  const leave = (name: string): void => {
    for (const crowd of Object.values(held.get(name)?.crowds ?? {})) {
      crowd.leave();
    }
    held.delete(name);
  };

  return {
    async apply(node) {
      const [endpoint, link] = [nodeOf(node).endpoint(), linkOf(node)];
      if (endpoint === null) {
        throw new NodeIsDown(node, 'crowd');
      }
      leave(node.name);
      const api = strangersAt(endpoint, atOnce.api);
      const address = link === undefined ? endpoint : `http://${link.host}:${link.port}`;
      const isOne = new URL(address).host === new URL(endpoint).host;
      const peers = isOne ? {} : { peers: strangersAt(address, atOnce.peers) };
      held.set(node.name, { process: nodeOf(node).identity(), crowds: { api, ...peers } });
      return undefined;
    },
    async lift(name, begins) {
      if (held.has(name)) {
        begins();
        leave(name);
      }
    },
    on: async () => [...held].filter(([, { process }]) => stateOf(process) !== 'gone').map(([name]) => name),
    account: async ({ name }) =>
      Object.fromEntries(
        Object.entries(held.get(name)?.crowds ?? {}).map(([at, crowd]) => [
          at,
          { held: crowd.size(), turnedAway: crowd.turnedAway() },
        ]),
      ),
    forget: leave,
    async close() {
      for (const name of [...held.keys()]) {
        leave(name);
      }
    },
  };
}
