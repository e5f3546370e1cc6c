import type { NodeIndex } from '@qflow/ports';

/** What every validator of a cluster agrees on, and who this one is. Plain data, validated by the host. */
export interface EngineConfiguration {
  /** Name of the cluster: part of every signed statement, so that nothing signed here counts elsewhere. */
  readonly cluster: string;
  /** The validator set's generation: part of every signed statement too. */
  readonly epoch: number;
  /** How many validators there are, 1 to 128; a host takes up to 16. */
  readonly validators: number;
  readonly self: NodeIndex;
  readonly timing: Timing;
  readonly limits: Limits;
  /** `defaultSnapshots` where left out. */
  readonly snapshots?: SnapshotSettings;
  /** `defaultDocuments` where left out. */
  readonly documents?: DocumentSettings;
  /** `defaultBroadcast` where left out. */
  readonly broadcast?: BroadcastSettings;
  /** `defaultBlocks` where left out. */
  readonly blocks?: BlockSettings;
}

export interface Timing {
  /** The timeout for a view's leader while all is well. It doubles with each view that fails, and shrinks back after. */
  readonly viewTimeoutMs: number;
  /** The most that the timeout grows to. */
  readonly greatestViewTimeoutMs: number;
  /**
   * How long a leader waits after a final block, at most, for the next of the clients that were just answered: a block costs
   * every node its signatures, however little is in it. Where blocks take longer than that, it waits as long as they do. While a
   * block is not final, it waits at least as long since that was proposed. 0: as fast as votes come in.
   */
  readonly blockIntervalMs: number;
  /**
   * So long after a proposal a leader makes no other, unless a whole block of requests is there; left out: not at all. For clusters
   * in which a block costs more than the wait for it, as in simulation.
   */
  readonly restMs?: number | undefined;
  /** How often what is not yet finalised is sent again: messages may be lost. */
  readonly resendMs: number;
}

export interface Limits {
  /** Requests waiting for a place in a block, half of them at most from other nodes; more are refused as surely not happened. */
  readonly pendingRequests: number;
  /** What those that wait may take in memory; the same holds of them as of their number. */
  readonly pendingBytes: number;
  /** Bytes of fetched blocks from which a lagging node executes before it fetches more. 16 MiB where left out. */
  readonly fetchedBytes?: number | undefined;
  readonly requestsPerBlock: number;
  readonly requestBytes: number;
  /** Blocks from this size on are proposed by the names of their requests. 16 KiB where left out. */
  readonly outlinedFromBytes?: number;
  /** How many views ahead of the current one a request may expire: bounds the table of answers. */
  readonly expiryViews: number;
  /**
   * What the state keeps of executions that are over, and as much of answers, in bytes. All nodes of a cluster have to have
   * the same. Left out, both stay for `expiryViews`, as in clusters that were made before there was this bound.
   */
  readonly keptBytes?: number | undefined;
}

/** When the state is written down whole, and how much of what led to it is kept. Validators that agree on these sync from each other. */
export interface SnapshotSettings {
  /** A snapshot is due after so many final blocks, */
  readonly everyBlocks: number;
  /** or after final blocks of so many bytes together, whichever comes first. */
  readonly everyBytes: number;
  /** So many blocks below the oldest snapshot in memory are kept for peers that are only a little behind, as far as they are small. */
  readonly keptBlocks: number;
  /** How large the pieces of a snapshot are at most, unless one entry of the state alone is larger. */
  readonly pieceBytes: number;
  /** Between two turns of writing one, in which all else goes on. 4 where left out. */
  readonly pauseMs?: number | undefined;
}

export const defaultTiming: Timing = {
  viewTimeoutMs: 400,
  greatestViewTimeoutMs: 10_000,
  blockIntervalMs: 30,
  resendMs: 250,
};
export const defaultLimits: Limits = {
  pendingRequests: 5_000,
  pendingBytes: 32 * 1024 * 1024,
  requestsPerBlock: 500,
  requestBytes: 64 * 1024,
  expiryViews: 100_000,
  keptBytes: 16 * 1024 * 1024,
};

export const defaultSnapshots: SnapshotSettings = {
  everyBlocks: 10_000,
  everyBytes: 16 * 1024 * 1024,
  keptBlocks: 3_000,
  pieceBytes: 32 * 1024,
};

/** How much documents may hold, and when they are written and compared. Validators should agree on the first two. */
export interface DocumentSettings {
  /** How many documents there may be. */
  readonly documents: number;
  /** What a document may take, as one update of everything in it. */
  readonly documentBytes: number;
  /** What one message of a longer update holds. */
  readonly pieceBytes: number;
  /** Updates wait so long for others, to become durable with them. */
  readonly writeMs: number;
  /** How often peers that do not have the same documents say what they have. */
  readonly compareMs: number;
  /** The log is made shorter once it is so much larger than twice the documents. */
  readonly compactAfterBytes: number;
}

export const defaultDocuments: DocumentSettings = {
  documents: 256,
  documentBytes: 256 * 1024,
  pieceBytes: 16 * 1024,
  writeMs: 5,
  compareMs: 500,
  compactAfterBytes: 256 * 1024,
};

/** How causal broadcast keeps, writes and compares events. Validators should agree on the first. */
export interface BroadcastSettings {
  /** The last so many delivered events are kept: for readers, and for peers that lack them. */
  readonly keptEvents: number;
  /** Events wait so long for others, to become durable with them. */
  readonly writeMs: number;
  /** How often peers that have not delivered the same say what they have. */
  readonly compareMs: number;
}

export const defaultBroadcast: BroadcastSettings = {
  keptEvents: 4_096,
  writeMs: 5,
  compareMs: 500,
};

/** How a node keeps blocks, and copies them for those that are away. */
export interface BlockSettings {
  /** A node that was away for so long is made up for: the next ones hold its blocks. */
  readonly awayMs: number;
  /** Blocks that no pin names are collected after so long. */
  readonly unpinnedMs: number;
  /** Most bytes of unpinned blocks that one peer can have this node store. 2 GiB where left out. */
  readonly offeredBytes?: number | undefined;
  /** How often every block on disk is hashed, also if nobody reads it. */
  readonly checkEveryMs: number;
  /** Blocks wait so long for others, to become durable with them. */
  readonly writeMs: number;
  /** Timeout of a client that waits for a block or for its copies. Configuration files hold this name. */
  readonly patienceMs: number;
}

export const defaultBlocks: BlockSettings = {
  awayMs: 3_000,
  unpinnedMs: 3_600_000,
  checkEveryMs: 86_400_000,
  writeMs: 3,
  patienceMs: 30_000,
};
