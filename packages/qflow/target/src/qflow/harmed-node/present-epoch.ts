import { epochOfMessage, framed, tellsClosings, unframed } from '@qflow/engine';
import type { Network, NetworkListener } from '@qflow/ports';

/** Two sides of whatever stands between an engine and its network, and knows nothing of epochs. */
export interface PresentEpoch {
  /** That in which the engine spoke last. */
  epoch(): number;
  /** The network, on which all messages of that epoch are bare. */
  readonly bare: Network;
  /** What the engine speaks over. Messages of other epochs pass by. */
  around(between: Network): Network;
}

/** @param first the epoch whose messages are bare anyway */
export function presentEpoch(network: Network, first: number): PresentEpoch {
  let epoch = first;
  let engine: NetworkListener | null = null;
  const dressed = (message: Uint8Array): Uint8Array =>
    epoch === first || tellsClosings(message) ? message : framed(epoch, message);
  const isPresent = (bytes: Uint8Array): boolean =>
    tellsClosings(bytes) || (epochOfMessage(bytes, first) === epoch && unframed(bytes).length > 0);

  return {
    epoch: () => epoch,
    bare: {
      ...network,
      send: (to, message, traffic) => network.send(to, dressed(message), traffic),
      listen: (between) =>
        network.listen({
          ...between,
          onMessage: (from, bytes) =>
            isPresent(bytes) ? between.onMessage(from, unframed(bytes)) : engine?.onMessage(from, bytes),
        }),
    },
    around: (between) => ({
      ...between,
      send(to, bytes, traffic) {
        if (!tellsClosings(bytes)) {
          epoch = epochOfMessage(bytes, first);
        }
        if (isPresent(bytes)) {
          between.send(to, unframed(bytes), traffic);
        } else {
          network.send(to, bytes, traffic);
        }
      },
      listen(listener) {
        engine = listener;
        between.listen({ ...listener, onMessage: (from, message) => listener.onMessage(from, dressed(message)) });
      },
    }),
  };
}
