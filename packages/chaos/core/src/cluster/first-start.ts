/** Takes a deployment through its first start once more. */
export interface FirstStart {
  /** The number of commands under `before`. */
  readonly commands: number;
  /** Ends every node, and gives each the data of a new deployment. Only the dependencies are started again. */
  reset(): Promise<void>;
  /** Runs one command of `before` over the links of the first server. The signal kills it. Rejects unless it exits with 0. */
  run(command: number, signal: AbortSignal): Promise<void>;
  /** Runs a second instance of a node over that node's links, until the signal kills it. Rejects unless it exits with 0. */
  runSecond?(node: string, signal: AbortSignal, onListening: () => void): Promise<void>;
}

/** The target's part. */
export interface PreparedFirstStart extends Omit<FirstStart, 'reset'> {
  /** Fills the empty data directories, and forgets every login. */
  initialize(): Promise<void>;
}
