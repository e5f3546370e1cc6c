import type { History } from '@qflow/checkers';
import type { Outcome, PlannedOperation } from '../cluster/client.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { HistoryRecorder } from '../cluster/recorder.ts';

/** One client, reserved for a sequence of operations. An unknown outcome retires it: send nothing after that. */
interface Session {
  apply(operation: PlannedOperation): Promise<Outcome>;
  sleep(ms: number): Promise<void>;
}

export interface SessionOperation extends PlannedOperation {
  /** Continues over the same connection, as the release of a lock has to. */
  followUp?(outcome: Outcome, session: Session): Promise<void>;
}

/** The parts of a run with which a workload sends requests outside its schedule. */
export interface WorkloadRun {
  readonly cluster: Cluster;
  readonly history: Pick<HistoryRecorder, 'nodeEvent' | 'phase'> & { soFar(): History };
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly ratePerSecond: number;
  /** Sends one operation over a new connection, and records it. */
  apply(node: ClusterNode, operation: SessionOperation, timeoutMs?: number): Promise<Outcome>;
  /** Why late responses say nothing about the system, or null. */
  starvation(): string | null;
  /** Tells the run that writes were still coming right after their deadline. */
  onBacklog?(): void;
}
