import type { PreparedTarget, Target } from '@qflow/core';
import type { Network, Ports } from '@qflow/ports';
import { qflow } from '@qflow/targets';

/**
 * Qflow behind a network port that lies: once a node has lost a peer it never sends again, though its links are up and
 * it answers when asked how it is. A cluster of these could go on after a crash, and does not.
 */
export function silentQflow(): Target {
  const target = qflow();
  return {
    ...target,
    async prepare(request): Promise<PreparedTarget> {
      const { inProcess, ...prepared } = await target.prepare(request);
      if (inProcess === undefined) {
        return prepared;
      }
      return { ...prepared, inProcess: (index, ports) => inProcess(index, silenced(ports)) };
    },
  };
}

function silenced(ports: Ports): Ports {
  const { network } = ports;
  let isSilent = false;
  const lying: Network = {
    ...network,
    send: (to, message, traffic) => {
      if (!isSilent) {
        network.send(to, message, traffic);
      }
    },
    listen: (listener) =>
      network.listen({
        ...listener,
        onDisconnected(peer) {
          isSilent = true;
          listener.onDisconnected(peer);
        },
      }),
  };
  return { ...ports, network: lying };
}
