import { approve, type Checkpoint, type Member, type Seat, type Seating } from '@qflow/engine';
import type { Crypto, Network, NodeIndex, Ports } from '@qflow/ports';
import type { KnownEpoch } from './answer-check.ts';
import { withKeysOf } from './renewed-keys.ts';
import type { Operators } from './replace-seat.ts';
import { peerNameOf, seatedNetwork } from './seated-network.ts';

/** What a node of a simulated cluster knows of those who sit, and its links to them. */
export interface SimulatedSeats {
  readonly seating: Seating;
  /** Without the links to those who have lost their seats. */
  readonly network: Network;
}

/** The nodes of a simulated cluster, by the keys that they have had. */
export interface SimulatedOperators extends Operators {
  /** Makes a node known, with the keys that it has from the beginning. */
  add(node: NodeIndex, crypto: Crypto): void;
  /** What it begins with, also on an empty disk; undefined in the first epoch. */
  checkpointOf(node: NodeIndex): Checkpoint | undefined;
  /** Makes the present life of a node known. */
  follow(node: NodeIndex, life: Pick<Member, 'checkpoint'>): void;
  /** What a node signs with in an epoch. */
  keysIn(node: NodeIndex, epoch: number): Crypto;
  /** Whether its keys have signed nothing yet. True once, after it was admitted. */
  comesNew(node: NodeIndex): boolean;
  keep(node: NodeIndex, checkpoint: Checkpoint): void;
  /** Keys of all who sat in the first epoch, once they are given away. */
  givenAway(): readonly Crypto[];
  seatsOf(node: NodeIndex, ports: Pick<Ports, 'crypto' | 'network'>): SimulatedSeats;
}

export function simulatedOperators(cluster: string, epoch: number, size: number): SimulatedOperators {
  const known: KnownEpoch[] = [{ epoch, seats: Array.from({ length: size }, () => null) }];
  const first: Crypto[] = [];
  const checkpoints = new Map<NodeIndex, Checkpoint>();
  /** Of each node, the keys that were made for it since the beginning, oldest first. */
  const seals = new Map<NodeIndex, readonly string[]>();
  const lives = new Map<NodeIndex, Pick<Member, 'checkpoint'>>();
  const admitted = new Set<NodeIndex>();
  let isGivenAway = false;

  /** Whose keys these are now is the only thing that matters of them here. */
  function rekey(node: NodeIndex): Seat {
    const seal = new Uint8Array(48).fill(known.length);
    seals.set(node, [...(seals.get(node) ?? []), seal.join()]);
    return seatWith(node, seal);
  }

  const keysIn = (node: NodeIndex, epoch: number): Crypto =>
    withKeysOf(first[node]!, known.find((one) => one.epoch === epoch)!.seats);

  return {
    known,
    rekey,
    candidate: (node) => seatWith(node, new Uint8Array(48)),
    keysIn,
    approve: (node, epoch, change) => approve(keysIn(node, epoch), { cluster, epoch }, change),
    admit(node, checkpoint) {
      checkpoints.set(node, checkpoint);
      admitted.add(node);
    },
    comesNew: (node) => admitted.delete(node),
    giveAway() {
      isGivenAway = true;
    },
    add(node, crypto) {
      first[node] = crypto;
    },
    checkpointOf: (node) => checkpoints.get(node),
    follow: (node, life) => void lives.set(node, life),
    begunBy: (node) => lives.get(node)?.checkpoint(),
    keep: (node, checkpoint) => void checkpoints.set(node, checkpoint),
    givenAway: () => (isGivenAway ? first : []),

    seatsOf(node, { crypto, network }) {
      const seated = seatedNetwork(network);
      // A node has the keys that were made before it started: the last change may never have been approved.
      const own: readonly (string | undefined)[] = [undefined, ...(seals.get(node) ?? [])];
      return {
        network: seated.network,
        seating: {
          flawOf: (seats) =>
            seats.every((seat, index) => seat === null || seat.peerId === peerNameOf(index))
              ? null
              : 'nobody else can sit in a simulated cluster',
          watch: (seats) => ({
            ...withKeysOf(crypto, seats),
            sign: () => ({ index: node, signature: new Uint8Array() }),
          }),
          sit(seats) {
            if (!own.includes(seats[node]?.seal.join())) {
              return null;
            }
            seated.seat(seats);
            return withKeysOf(crypto, seats);
          },
          signersOf: () => [],
        },
      };
    },
  };
}

const seatWith = (node: NodeIndex, seal: Uint8Array): Seat => ({
  vote: new Uint8Array(32).fill(node),
  seal,
  possession: new Uint8Array(96),
  addresses: [],
  peerId: peerNameOf(node),
});
