import { type Codec, decode } from '../../codec/codec.ts';
import type { GossipClusterSettings } from './gossip-cluster.ts';

/** Shows `leaves` each message that a node sends. Those that it says no to are lost. */
export const sifting =
  <Message>(
    codec: Codec<Message>,
    leaves: (message: Message, from: number, to: number) => boolean,
  ): NonNullable<GossipClusterSettings['wrap']> =>
  (network, self) => ({
    ...network,
    send(to, bytes, ...more) {
      if (leaves(decode(codec, bytes), self, to)) {
        network.send(to, bytes, ...more);
      }
    },
    waiting: (to) => network.waiting(to),
    connected: () => network.connected(),
    listen: (listener) => network.listen(listener),
    close: () => network.close(),
  });
