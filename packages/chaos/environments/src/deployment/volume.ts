import type { ClusterNode } from '@qflow/core';
import type { Program } from './network.ts';

/** The storage below a node's data directory. It is opened before the first start, and outlives every restart. */
export interface Volume {
  /** The directory in which this process finds its files. */
  readonly path: string;
  /** How a program is started so that it sees the volume. Absent: as it is. */
  wrap?(program: Program, workingDirectory?: string): Program;
  /** Where other processes find a file that the node sees at `path`. Absent: at the same path. */
  reach?(path: string): string;
  /** The cluster is ready: no fault may take back its installation. */
  settle?(): Promise<void>;
  /** Removes all data. The node does not run meanwhile. */
  wipe(): Promise<void>;
  usedBytes(): Promise<number>;
  /** Called after the node's last exit. The data stays, as evidence. */
  close(): Promise<void>;
}

/** @param path the node's data directory, in which the target may have prepared files */
export type OpenVolume = (node: ClusterNode, path: string) => Promise<Volume>;

export const reachedOn = (volume: Volume, path = volume.path): string => volume.reach?.(path) ?? path;
