import type { Outcome, PlannedOperation } from '../cluster/client.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { type RecordedHistory, recordHistory } from '../history/record.ts';
import { LogicalProcesses } from './logical-processes.ts';

/** The parts of a run with which a workload sends requests outside its schedule. */
export interface WorkloadRun {
  readonly cluster: Cluster;
  readonly history: Pick<RecordedHistory, 'soFar' | 'nodeEvent' | 'phase'>;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly ratePerSecond: number;
  /** Sends one operation over a new connection, and records it. */
  apply(node: ClusterNode, operation: PlannedOperation, timeoutMs?: number): Promise<Outcome>;
  /** Why late responses say nothing about the system, or null. */
  starvation(): string | null;
}

/** A run with a history of its own, for trying a workload before any fault. */
export function rehearsal(cluster: Cluster, timeoutMs: number, signal: AbortSignal): WorkloadRun {
  const history = recordHistory();
  history.startClock(cluster.clock);
  const processes = new LogicalProcesses(cluster, history, { asked: 0 });
  return {
    cluster,
    history,
    signal,
    timeoutMs,
    ratePerSecond: 0,
    apply: (node, operation, withinMs = timeoutMs) => processes.applyAt(node, operation, withinMs),
    starvation: () => null,
  };
}
