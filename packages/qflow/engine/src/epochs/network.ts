import type { Network, NetworkListener, NodeIndex } from '@qflow/ports';
import { closingsMessage, epochOfMessage, framed, tellsClosings, unframed } from './frame.ts';

export interface EpochNetworkParts {
  readonly network: Network;
  /** Whose messages are bare, as all are in clusters that never changed who sits. */
  readonly first: number;
  /** A peer speaks in another epoch than this node. A message without content only tells which. */
  onOther(from: NodeIndex, epoch: number): void;
  /** A peer tells how epochs ended: see `closingsIn`. */
  onClosings(from: NodeIndex, message: Uint8Array): void;
}

/** One network for one epoch after another: each engine hears only what others say in its own. */
export class EpochNetwork {
  readonly #parts: EpochNetworkParts;
  #epoch: number;
  #listener: NetworkListener | null = null;
  #isListening = false;

  constructor(parts: EpochNetworkParts) {
    this.#parts = parts;
    this.#epoch = parts.first;
  }

  /** What the engine of this epoch speaks over, and from here on no earlier one. Closing it leaves the links as they are. */
  enter(epoch: number): Network {
    const { network, first } = this.#parts;
    this.#epoch = epoch;
    this.#listener = null;
    const isPast = (): boolean => this.#epoch !== epoch;
    return {
      send(to, message, traffic) {
        if (!isPast()) {
          network.send(to, epoch === first ? message : framed(epoch, message), traffic);
        }
      },
      flush: () => network.flush?.(),
      waiting: (to) => network.waiting(to),
      connected: () => network.connected(),
      listen: (listener) => {
        this.#listener = listener;
        this.#listen();
      },
      close: () => {
        if (!isPast()) {
          this.#listener = null;
        }
      },
    };
  }

  /** As if the peer had said this to the engine. */
  deliver(from: NodeIndex, message: Uint8Array): void {
    this.#listener?.onMessage(from, message);
  }

  /** Tells a peer which epoch this node is in: one that is further answers how that ended. */
  tellEpoch(to: NodeIndex): void {
    this.#parts.network.send(to, framed(this.#epoch, nothing));
  }

  tellClosings(to: NodeIndex, closings: Uint8Array): void {
    this.#parts.network.send(to, closingsMessage(closings), 'requests');
  }

  #listen(): void {
    if (this.#isListening) {
      return;
    }
    this.#isListening = true;
    const { network, first, onOther, onClosings } = this.#parts;
    network.listen({
      onMessage: (from, bytes) => {
        if (tellsClosings(bytes)) {
          onClosings(from, bytes);
          return;
        }
        const epoch = epochOfMessage(bytes, first);
        const message = unframed(bytes);
        if (epoch !== this.#epoch) {
          onOther(from, epoch);
        } else if (message.length > 0) {
          this.#listener?.onMessage(from, message);
        }
      },
      onConnected: (peer) => this.#listener?.onConnected(peer),
      onDisconnected: (peer) => this.#listener?.onDisconnected(peer),
    });
  }
}

const nothing = new Uint8Array(0);
