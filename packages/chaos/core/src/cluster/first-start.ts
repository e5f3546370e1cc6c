import type { ClusterNode } from './node.ts';

/** The data of some stopped nodes, by their indexes. Only the target that has made it reads it. */
export type DataCopy = ReadonlyMap<number, object>;

/** Takes a deployment through its first start once more. */
export interface FirstStart {
  /** The number of commands under `before`. */
  readonly commands: number;
  /** Ends every node, and gives each the data of a new deployment. Only the dependencies are started again. */
  reset(copy?: DataCopy): Promise<void>;
  /** Restarts these nodes, and copies their data meanwhile. Undefined where other deployments could not use it. */
  copy?(nodes: readonly ClusterNode[]): Promise<DataCopy | undefined>;
  /** Runs one command of `before` over the links of the first server. The signal kills it. Rejects unless it exits with 0. */
  run(command: number, signal: AbortSignal): Promise<void>;
  /** Runs a second instance of a node over that node's links, until the signal kills it. Rejects unless it exits with 0. */
  runSecond?(node: string, signal: AbortSignal, onListening: () => void): Promise<void>;
}

/** The target's part. */
export interface PreparedFirstStart extends Omit<FirstStart, 'reset' | 'copy'> {
  /** Fills the empty data directories, and forgets every login. */
  initialize(copy?: DataCopy): Promise<void>;
  copyOf?(stopped: readonly ClusterNode[]): DataCopy | undefined;
}
