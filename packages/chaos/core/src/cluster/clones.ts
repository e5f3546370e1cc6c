import type { ClusterNode } from './node.ts';
import type { Lift } from './undo.ts';

/** The capability to start a second process with the keys and the address of a node. */
export const TWINS = 'processes.twin';
/** The capability to start further processes that have a node's configuration, and new keys. */
export const STRANGERS = 'processes.stranger';
/** The capability to restart a node from an earlier copy of its data. */
export const DISK_RESTORE = 'disks.restore';

export type CloneKind = typeof TWINS | typeof STRANGERS;

/** Further processes that run a node's command on a copy of its data. They are no nodes of the cluster, and get no clients. */
export interface CloneControl {
  /** The undo that ends a clone and removes its copy. `on` is a name that no clone of this cluster has had. */
  newClone(model: ClusterNode, kind: CloneKind): Lift;
  /** Copies the data, and makes the clone's network. A twin has no link until a rule with `twins` gives it some. */
  prepare(name: string): Promise<void>;
  /** Resolves when the clone responds. */
  start(name: string): Promise<void>;
  /** False from the moment at which its undo begins. */
  isRunning(name: string): boolean;
  /** The number of packets with a payload that it has sent. */
  sent(name: string): Promise<number>;
}

/** One earlier copy of each node's data. The copies end with the cluster. */
export interface BackupControl {
  /** The node stands still meanwhile, so the copy is the state that a crash would leave. */
  take(node: ClusterNode): Promise<void>;
  /** Replaces the data by the copy. The node must be down. */
  restore(node: ClusterNode): Promise<void>;
  /** The number of the node's files that are newer than its copy. */
  newerFiles(node: ClusterNode): Promise<number>;
}
