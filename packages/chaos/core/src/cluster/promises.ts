import { LEVELS, type Level } from '@qflow/checkers';

export const DEFAULT_ISOLATION = 'serializable';

/** Whether a level rules out lost updates and read skew. */
export const hasSnapshots = (level: Level = DEFAULT_ISOLATION): boolean =>
  LEVELS.indexOf(level) >= LEVELS.indexOf('snapshot-isolation');

/** The guarantees of a broadcast, the weakest first (Cachin, Guerraoui and Rodrigues, "Reliable and Secure Distributed Programming"). */
export const broadcastLevels = ['best-effort', 'reliable', 'fifo', 'causal'] as const;

/** The guarantees that a user states for a system. An absent field leaves the experiment's own default in place. */
export interface Promises {
  /** `eventual` allows stale reads, as long as no acknowledged write is lost and all nodes converge. */
  readonly consistency?: 'linearizable' | 'eventual' | undefined;
  /** The isolation level of its transactions. */
  readonly isolation?: Level | undefined;
  /** How often its queue delivers a message. `exactly-once` includes a publish that is retried. */
  readonly delivery?: 'at-least-once' | 'exactly-once' | undefined;
  /** Its queue delivers messages in the order in which they were published. */
  readonly ordered?: boolean | undefined;
  /** The resource behind its locks refuses old fencing tokens. */
  readonly fencing?: boolean | undefined;
  /** The guarantee for published events. */
  readonly broadcast?: (typeof broadcastLevels)[number] | undefined;
  /** Each event carries a Lamport or vector clock that is later than those of its causes. */
  readonly logicalClocks?: boolean | undefined;
  /** Longest time from evidence against a node until no block has its signature any more. */
  readonly exclusionMs?: number | undefined;
  /** Longest time without service after the leader is lost. */
  readonly failoverMs?: number | undefined;
  /** Longest time from the end of a fault until the system serves steadily and has converged. */
  readonly withinMs?: number | undefined;
}

/** The terms on which a system is tested: its guarantees, and the pace that it can take. */
export interface Terms {
  /** With promises, even empty ones, the timeline waits for the system, and recovery means seconds of steady service. */
  readonly promises?: Promises | undefined;
  /** The nodes that it tolerates may be Byzantine, and not only crash. */
  readonly toleratesByzantine?: boolean | undefined;
  /** Longest time from the start of a node until it is ready. */
  readonly startsWithinMs?: number | undefined;
  /** `startsWithinMs` is a default that no user has stated, so a slow first start extends it for restarts. */
  readonly isStartTimeoutDefault?: boolean | undefined;
  /** Longest restart, as the trial's cluster has derived it. */
  readonly restartsWithinMs?: number | undefined;
  /** The time of a failover, as the run has measured it. */
  readonly measuredFailoverMs?: number | undefined;
  /** Longest time for which an orchestrator may delay a restart. It does not count against the system. */
  readonly restartDelayMs?: number | undefined;
  /** Timeout of one request. */
  readonly timeoutMs?: number | undefined;
  /** Texts in the nodes' logs that mark the steps of their consensus, and of a node that catches up. */
  readonly logLines?: Partial<Readonly<Record<'consensus' | 'catchUp', readonly string[] | undefined>>> | undefined;
  /** Requests a second, of all clients together. */
  readonly ratePerSecond?: number | undefined;
  /** The share of a workload's default rate that the system has proved to keep up with. A stated rate ignores it. */
  readonly loadShare?: number | undefined;
}
