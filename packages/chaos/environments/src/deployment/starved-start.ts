import { type Cluster, HostWatch, NodeDidNotStart } from '@qflow/core';

/** A starved host explains a late node, and a framework so slow that its watchdog took over. It explains no other failed start. */
export async function noteStarvation(error: unknown, cluster: Pick<Cluster, 'host' | 'uncared'>): Promise<void> {
  if (!(error instanceof NodeDidNotStart)) return;
  const hasLostWatchdog = (cluster.uncared?.() ?? null) !== null;
  if (error.failure !== 'late' && !hasLostWatchdog) return;
  const host = new HostWatch(cluster);
  await host.read().catch(() => undefined);
  error.starvation = host.starvation();
}
