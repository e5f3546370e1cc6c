import { type Cluster, LEAST_RATE, rehearsal, serversOf, type Workload } from '@qflow/core';

const BURST = 24;
/** The first burst also opens the connections of a pool. */
const BURSTS = 2;
/** The rest of the capacity works off the backlog of a fault. */
const UTILIZATION = 0.5;

/** A lower rate for an application that the workload's own would overload, or null. Overload would look like a missing recovery. */
export async function sustainableRate(
  cluster: Cluster,
  workload: Workload,
  signal: AbortSignal,
): Promise<number | null> {
  const { apply } = rehearsal(cluster, workload.timeoutMs, signal);
  const servers = serversOf(cluster);
  let rate = LEAST_RATE;
  for (let burst = 0; burst < BURSTS && rate < workload.ratePerSecond; burst++) {
    const startNs = cluster.clock.nowNs();
    const outcomes = await Promise.all(
      Array.from({ length: BURST }, (_, turn) =>
        apply(servers[turn % servers.length]!, workload.probe(`burst-${burst}-${turn}`)),
      ),
    );
    const responses = outcomes.filter(({ exchange }) => exchange?.status !== undefined).length;
    rate = Math.max(rate, Math.floor((UTILIZATION * responses * 1e9) / Math.max(1, cluster.clock.nowNs() - startNs)));
    // The server still works on requests that timed out.
    if (responses < BURST) break;
  }
  return rate < workload.ratePerSecond ? rate : null;
}
