import type { Digest, NodeIndex } from '@qflow/ports';
import type { Manifest } from './manifest.ts';

/** How a node gets at a state of which it lacks the blocks. */
export interface Syncing {
  /** The snapshot that each peer holds, as far as it said so. */
  readonly offers: Map<NodeIndex, Offer>;
  /** Peers whose manifest or piece was not what the certificates say: nothing of theirs is taken in this life. */
  readonly distrusted: Set<NodeIndex>;
  /** How often a peer's offer came to nothing. Others go first: it may offer what does not exist, and again and again. */
  readonly failures: Map<NodeIndex, number>;
  /** The snapshot that is being fetched. */
  target: SyncTarget | null;
  /** Proven pieces of a sync that was given up, by `pieceKey`: another snapshot may have the same. */
  spare: Map<string, Uint8Array>;
}

export interface Offer {
  readonly height: number;
  /** Of the block whose state it is. */
  readonly digest: Digest;
}

export interface SyncTarget extends Offer {
  /** For whose offer it was begun; null: in an earlier life. */
  readonly offeredBy: NodeIndex | null;
  manifest: Manifest | null;
  /** By place in the outline; proven, and on disk. */
  readonly contents: (Uint8Array | undefined)[];
  have: number;
  /** One question at a time to each peer: what is in flight from it is one chunk. */
  readonly asked: Map<NodeIndex, Asked>;
  /** Peers that do not have it, or never gave its manifest. */
  readonly without: Set<NodeIndex>;
  /** How often in a row a peer was asked for the manifest and did not answer. */
  readonly misses: Map<NodeIndex, number>;
}

export interface Asked {
  /** Or places in the outline. */
  readonly what: 'manifest' | readonly number[];
  ticks: number;
}

export const notSyncing = (): Syncing => ({
  offers: new Map(),
  distrusted: new Set(),
  failures: new Map(),
  target: null,
  spare: new Map(),
});

export const targetOf = ({ height, digest }: Offer, offeredBy: NodeIndex | null = null): SyncTarget => ({
  height,
  digest,
  offeredBy,
  manifest: null,
  contents: [],
  have: 0,
  asked: new Map(),
  without: new Set(),
  misses: new Map(),
});
