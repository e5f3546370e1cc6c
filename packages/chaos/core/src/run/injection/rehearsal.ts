import type { Cluster } from '../../cluster/cluster.ts';
import { recordHistory } from '../../history/record.ts';
import { LogicalProcesses } from '../../workloads/logical-processes.ts';
import type { WorkloadRun } from '../../workloads/workload-run.ts';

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
