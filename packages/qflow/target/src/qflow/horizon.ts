import type { BlockSettings, BroadcastSettings, DocumentSettings, Limits, SnapshotSettings } from '@qflow/engine';

interface Shortened {
  readonly limits?: Partial<Limits>;
  readonly snapshots?: Partial<SnapshotSettings>;
  readonly documents?: Partial<DocumentSettings>;
  readonly broadcast?: Partial<BroadcastSettings>;
  readonly blocks?: Partial<BlockSettings>;
}

/**
 * Settings by which nodes compact, forget, check and fill up sooner. 1 is what they do in an experiment anyway. 0 is the soonest
 * that lets a node which was away for a few seconds catch up.
 */
export function withHorizon(horizon: number): Shortened {
  const between = (least: number, usual: number): number => Math.round(least * (usual / least) ** horizon);
  return {
    limits: {
      requestsPerBlock: between(8, 500),
      pendingBytes: between(64 * 1024, 32 * 1024 * 1024),
      expiryViews: between(64, 100_000),
    },
    // Each piece takes a round trip: with smaller ones a sound node needs longer to catch up than clients may wait.
    snapshots: { everyBlocks: between(4, 25), pieceBytes: between(512, 1024) },
    documents: {
      compactAfterBytes: between(256, 4 * 1024),
      pieceBytes: between(128, 1024),
      documentBytes: between(160, 256 * 1024),
    },
    broadcast: { keptEvents: between(4, 4_096) },
    blocks: { checkEveryMs: between(500, 86_400_000) },
  };
}
