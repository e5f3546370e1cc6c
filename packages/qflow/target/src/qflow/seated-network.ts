import type { Seats } from '@qflow/engine';
import type { Network, NetworkListener, NodeIndex } from '@qflow/ports';

/** By which the others know a node, whatever keys it has. */
export const peerNameOf = (node: NodeIndex): string => `n${node + 1}`;

/** Nobody else ever sits there than the nodes themselves. A stranger who is said to cannot be reached. */
export function seatedNetwork(network: Network): { readonly network: Network; seat(seats: Seats): void } {
  let strangers: ReadonlySet<NodeIndex> = new Set();
  let engine: NetworkListener | null = null;
  return {
    seat(seats) {
      const before = strangers;
      strangers = new Set(
        seats.flatMap((seat, index) => (seat === null || seat.peerId === peerNameOf(index) ? [] : [index])),
      );
      for (const peer of network.connected()) {
        if (strangers.has(peer) && !before.has(peer)) {
          engine?.onDisconnected(peer);
        } else if (before.has(peer) && !strangers.has(peer)) {
          engine?.onConnected(peer);
        }
      }
    },
    network: {
      ...network,
      connected: () => network.connected().filter((peer) => !strangers.has(peer)),
      send(to, message, traffic) {
        if (!strangers.has(to)) {
          network.send(to, message, traffic);
        }
      },
      listen(listener) {
        engine = listener;
        const unlessStranger = (tell: (peer: NodeIndex) => void) => (peer: NodeIndex) => {
          if (!strangers.has(peer)) {
            tell(peer);
          }
        };
        network.listen({
          onMessage(from, message) {
            if (!strangers.has(from)) {
              listener.onMessage(from, message);
            }
          },
          onConnected: unlessStranger((peer) => listener.onConnected(peer)),
          onDisconnected: unlessStranger((peer) => listener.onDisconnected(peer)),
        });
      },
    },
  };
}
