import {
  type BlockSettings,
  type DocumentSettings,
  defaultSnapshots,
  type Rules,
  type SnapshotSettings,
  type Timing,
} from '@qflow/engine';

export interface QflowOptions {
  /** The program that runs as a process, instead of the engine as it ships: a broken node, for tests. */
  readonly entry?: string;
  /** The rules of nodes in process, instead of those of the engine as it ships: a broken node, for tests. */
  readonly rules?: Rules;
  readonly timing?: Partial<Timing>;
  /** Other than `smallSnapshots`. */
  readonly snapshots?: Partial<SnapshotSettings>;
  /** Other than `quickBlocks`. */
  readonly blocks?: Partial<BlockSettings>;
  /** Takes nodes at their word instead of checking the proof of each answer: for nodes whose answers have none. */
  readonly trustsNodes?: boolean;
}

/**
 * So small that within the seconds of an experiment every node takes several snapshots, and one that was down for two of
 * them finds the blocks that it missed gone: what takes days in use is part of every run.
 */
export const smallSnapshots: SnapshotSettings = {
  everyBlocks: 25,
  everyBytes: 1024 * 1024,
  keptBlocks: 0,
  pieceBytes: 1024,
};

/**
 * The state grows with the run. A real node needs seconds for thousands of small pieces, and meanwhile its peers take the next
 * snapshot. So pieces grow with the run, up to the size that ships.
 */
export function snapshotsFor(harmMs = 0): SnapshotSettings {
  const times = harmMs <= 20_000 ? 1 : Math.ceil(harmMs / 10_000);
  return { ...smallSnapshots, pieceBytes: Math.min(times * smallSnapshots.pieceBytes, defaultSnapshots.pieceBytes) };
}

/** So small that the log of documents is made shorter within the seconds of an experiment. */
export const smallDocuments: Partial<DocumentSettings> = { pieceBytes: 1024, compactAfterBytes: 4 * 1024 };

/** So quick that within the seconds of an experiment blocks get new holders, and clients hear that there are none. */
export const quickBlocks: Partial<BlockSettings> = { awayMs: 1_000, patienceMs: 2_000 };
