import type { ClusterNode } from '@qflow/core';

/** The storage below a node's data directory. It is opened before the first start, and outlives every restart. */
export interface Volume {
  /** The directory in which this process finds its files. */
  readonly path: string;
  /** Removes all data. The node does not run meanwhile. */
  wipe(): Promise<void>;
  usedBytes(): Promise<number>;
  /** Called after the node's last exit. The data stays, as evidence. */
  close(): Promise<void>;
}

/** @param path the node's data directory, in which the target may have prepared files */
export type OpenVolume = (node: ClusterNode, path: string) => Promise<Volume>;
