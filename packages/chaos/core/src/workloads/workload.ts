import type { History, Json } from '@qflow/checkers';
import type { Random } from '@qflow/ports';
import type { Outcome, PlannedOperation } from '../cluster/client.ts';
import type { ClusterNode } from '../cluster/cluster.ts';
import type { SessionOperation, WorkloadRun } from './workload-run.ts';

/** How an operation follows the one before, without waiting for its turn. */
export interface Heels {
  readonly afterMs: number;
  readonly isAtSameNode: boolean;
}

/** An operation, and whether the next one comes on its heels: that one then comes beside the rate. */
export type Due = SessionOperation & {
  readonly heels?: Heels;
  /** For a workload whose later operations depend on this one. */
  onOutcome?(outcome: Outcome): void;
};

/** What clients ask while an experiment runs. Open loop: operations fall due at a fixed rate, whatever became of the last. */
export interface Workload {
  readonly name: string;
  /** What the catalogue makes the same workload of again. Absent: it cannot be written down as data. */
  readonly options?: Readonly<Record<string, Json>>;
  /** Options that a generated scenario changes. */
  vary?(random: Random): Readonly<Record<string, Json>>;
  /** A smaller inbox drops a part of each large transfer, so generated scenarios raise it to this size. Swarm runs do not. */
  readonly leastInboxBytes?: number;
  readonly ratePerSecond: number;
  /** The user's file states this rate, so an overload does not lower it. */
  readonly isRateStated?: boolean;
  /** So many operations fall due at once, at the same overall rate. Evenly spaced ones seldom overlap on a fast system. */
  readonly burst?: number;
  /** How long a client waits before it calls the outcome unknown. */
  readonly timeoutMs: number;
  /** Among so many operations each kind occurs once. Recovery then judges each kind by itself. */
  readonly cycle?: number;
  /** New nodes are slow at this workload, so on a real cluster it runs before the baseline, as fast as the machine serves it. */
  readonly warmUp?: {
    /** The history's times at which the nodes began work that goes on after its response, and has not ended. */
    unfinishedSinceNs?(history: History): readonly number[];
  };
  /** Every operation is a read, also the probe. */
  readonly isReadOnly?: boolean;
  /** Whether what a node is asked is done by it alone, so that each of them has to be asked all the time. */
  readonly asksNodesAlone?: boolean;
  /**
   * Whether nodes decide nothing together for it: one that has lost its votes then has no occasion to vote again, and is as
   * well as the others all the same.
   */
  readonly decidesNothing?: boolean;
  /** A node answers from its own copy, which may lag. So the final reads wait until the copies have converged. */
  readonly converges?: boolean;
  /** The operations of one run, asked for in the order of `sequence`; written values are unique in a run. */
  begin(random: Random): (sequence: number) => Due;
  /** The read that shows what an operation would overwrite unseen; null where there is no need for one. */
  readInstead?(operation: PlannedOperation): PlannedOperation | null;
  /** Something to change, whose success shows that the node `name` serves. Unique in a run. */
  probe(name: string): PlannedOperation;
  /**
   * A simulated cluster stands idle for so long before the final reads. Meanwhile it collects garbage, and lets things expire.
   */
  readonly idleMs?: number;
  /** Asked of every node in turn after recovery, to see what is still there. */
  finalReads(): readonly PlannedOperation[];
  /** Reads after the recovery until the system has finished its work, which it promises by `deadlineNs`. */
  settle?(run: WorkloadRun, deadlineNs: number): Promise<void>;
  /** A property of the stored data, which the run also looks at before the first fault. */
  readonly invariant?: {
    isBroken(run: WorkloadRun): Promise<boolean>;
    /** Waits without load until it holds or the deadline has passed, and records the outcome. */
    recordAtRest(run: WorkloadRun, deadlineNs: number): Promise<void>;
  };
  /** Puts requests under way, and calls `send` once, so that the signal meets a node at work. */
  aroundSignal?<End>(
    run: WorkloadRun,
    node: ClusterNode,
    signal: 'SIGKILL' | 'SIGTERM',
    send: () => Promise<End>,
  ): Promise<End>;
  /**
   * What a node answers by itself: asked once more after all have stopped in an orderly way and started again, when a node can have it
   * from nowhere but its disk. A node that does not start again fails the run. Absent: nodes are not started again for that.
   */
  ownReads?(): readonly PlannedOperation[];
}
