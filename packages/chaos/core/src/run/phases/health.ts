import type { ClusterNode, Observation } from '../../cluster/cluster.ts';
import { ofHonestNodes, serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { FalseHealth, Stage } from '../stage.ts';

const POLL_MS = 100;
const PROBE_EVERY_MS = 250;
const OBSERVE_WITHIN_MS = 3_000;
/** Health may lag behind the truth for so long, or for the failover that the target promises. */
const LAG_MS = 3_000;
/** Generated scenarios slow links and disks down, and virtual time is free. */
const SIMULATED_LAG_MS = 30_000;

/** Waits, as an operator would, until every node reports ready. A wait in vain is recorded as a missed recovery. */
export async function untilAllReady(stage: Stage): Promise<boolean> {
  const { cluster, experiment, cut } = stage;
  const withinMs = experiment.recovery.withinMs + stage.startsWithinMs;
  const endNs = cluster.clock.nowNs() + withinMs * 1e6;
  for (;;) {
    const unready = ofHonestNodes(cluster, await cluster.observe(OBSERVE_WITHIN_MS)).filter(
      ({ ready, answered }) => !(ready ?? answered),
    );
    if (unready.length === 0) return true;
    if (cluster.clock.nowNs() >= endNs) {
      const missing = unready.map(whyUnready).join('; ');
      const isForGood = cluster.fingerprint !== undefined && withinMs >= SIMULATED_LAG_MS;
      const missed = { isRecovered: false, missing, withinMs, reachedAfterMs: {} } as const;
      stage.recovery ??= isForGood ? { ...missed, forGood: missing } : missed;
      return false;
    }
    await cluster.clock.sleep(POLL_MS, cut.signal);
  }
}

function whyUnready({ node, cause, condition }: Observation): string {
  const why = cause ?? condition;
  return `${node.name} does not report ready${why === undefined ? '' : ` (${why})`}`;
}

/**
 * Compares the health that nodes report with their service. One served request, or one node that admits a problem, acquits
 * the system. No fault may be in force.
 * @param leftMs the rest of the recovery bound, in which an election may still be under way
 */
export async function falseHealthOf(stage: Stage, leftMs: number): Promise<FalseHealth | undefined> {
  const { cluster, experiment, processes, cut } = stage;
  const { clock } = cluster;
  const { workload } = experiment;
  const servers = serversOf(cluster);
  const lagMs = cluster.fingerprint === undefined ? LAG_MS : SIMULATED_LAG_MS;
  const forMs = Math.max(lagMs, Math.ceil(leftMs), experiment.terms?.promises?.failoverMs ?? 0);
  const endNs = clock.nowNs() + forMs * 1e6;
  const open = new Map<ClusterNode, Promise<unknown>>();
  const errors: Record<string, string> = {};
  let requests = 0;
  let isAcquitted = false;

  async function probe(node: ClusterNode): Promise<void> {
    requests += 1;
    const outcome = await processes.applyAt(node, workload.probe(`health-${requests}`), workload.timeoutMs);
    if (outcome.type === 'ok' || isServed(outcome)) isAcquitted = true;
    else errors[node.name] = outcome.error;
    open.delete(node);
  }

  while (!isAcquitted && (clock.nowNs() < endNs || open.size > 0)) {
    const ready = (await cluster.observe(OBSERVE_WITHIN_MS)).filter((seen) => seen.ready === true);
    if (!servers.every(({ name }) => ready.some(({ node }) => node.name === name))) isAcquitted = true;
    else {
      const idle = clock.nowNs() < endNs ? servers.filter((node) => !open.has(node)) : [];
      for (const node of idle) open.set(node, probe(node));
      await clock.sleep(PROBE_EVERY_MS, cut.signal);
    }
  }
  // A write that is still open would race with the final reads.
  await Promise.all(open.values());
  return isAcquitted || requests === 0 ? undefined : { forMs, requests, errors };
}
