import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { policyOf } from '../../experiment/run-policy.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import { errorsExcusedForMs, isPrompt, mayLoseLeader } from './excuse.ts';
import { requestsFromNow } from './requests.ts';
import { keepsRefusing, type Sample, type Steadiness, steadiness } from './steadiness.ts';
import { tellHoldings } from './tell-holdings.ts';

const LEAST_REQUESTS = 10;
/** A single error of an operation is no trend, so each has to occur several times. */
const CYCLES = 3;
const POLL_MS = 100;
const POLLS_PER_RESOURCE_SAMPLE = 10;

/** The `set` workload only writes until its final read, so a register that nobody wrote is read beside it. */
const read = { f: 'read', key: 'r1', value: null };

/** The nodes that serve that read before any fault: the same is expected of them afterwards. */
export async function readableNodes(stage: Stage, workloads: readonly string[]): Promise<readonly ClusterNode[]> {
  const { experiment, cluster } = stage;
  const isNeeded = experiment.terms?.promises !== undefined && experiment.workload.name === 'set';
  if (!isNeeded || !workloads.includes('register')) return [];
  const servers = serversOf(cluster);
  const served = await Promise.all(servers.map(async (node) => (await reads(stage, node)) || reads(stage, node)));
  return servers.filter((_, place) => served[place]);
}

/** Waits until reads and writes are each served steadily. Resolves with the time at which that began, or with its lack. */
export async function steadyService(stage: Stage): Promise<Steadiness> {
  const { cluster, experiment, schedule, readable, cut } = stage;
  const { ratePerSecond, timeoutMs, cycle = 0 } = experiment.workload;
  const startNs = cluster.clock.nowNs();
  const sinceStartMs = (timeNs = cluster.clock.nowNs()): number => (timeNs - startNs) / 1e6;
  const { steadyMs } = policyOf(experiment);
  const demand = {
    forMs: Math.max(
      Math.min(steadyMs, schedule.harmMs),
      (Math.max(LEAST_REQUESTS, CYCLES * cycle) / ratePerSecond) * 1_000,
    ),
    withinMs: experiment.recovery.withinMs,
    baselineShare: stage.baselineShare ?? 1,
  };
  const kindOf = (f: string): string => (f === 'read' ? 'reads' : cycle === 0 ? 'writes' : `requests of "${f}"`);
  const requests = requestsFromNow(stage.history);
  const probes: Sample[] = [];
  const watchesResources = experiment.checks.some(({ reads }) => reads?.includes('resources'));
  let missed: { readonly missing: string; readonly excusedForMs: number } | undefined;
  for (let poll = 0; ; poll++) {
    if (watchesResources && poll % POLLS_PER_RESOURCE_SAMPLE === 0) await tellHoldings(stage);
    const node = readable[probes.length % readable.length];
    if (node !== undefined && probes.length <= (sinceStartMs() / 1_000) * (ratePerSecond / 2)) {
      const probe: Sample = { kind: 'reads', f: 'read', atMs: sinceStartMs(), isServed: null };
      probes.push(probe);
      void reads(stage, node).then((isServed) =>
        Object.assign(probe, { isServed, isPrompt: sinceStartMs() - probe.atMs < timeoutMs / 2 }),
      );
    }
    await cluster.clock.sleep(POLL_MS, cut.signal);

    const sent = requests().map(
      (request): Sample => ({
        kind: kindOf(request.invocation.f),
        f: request.invocation.f,
        atMs: sinceStartMs(request.invocation.time),
        isPrompt: isPrompt(request, timeoutMs),
        isServed: request.completion === undefined ? null : isServed(request.completion),
      }),
    );
    // A client that ignores its timeout must not hold up the verdict.
    const overdueMs = sinceStartMs() - 2 * timeoutMs;
    const samples = [...sent, ...probes].map((one) =>
      one.isServed === null && one.atMs < overdueMs ? { ...one, isServed: false } : one,
    );
    const nowMs = sinceStartMs();
    if (missed === undefined) {
      const found = steadiness(samples, nowMs, demand);
      if (found === null) continue;
      if (!('missing' in found)) return found;
      stage.unservedOperation ??= found.f;
      if (found.isRefusal || mayLoseLeader(stage)) return { ...found, isRefusal: !mayLoseLeader(stage) };
      missed = { missing: found.missing, excusedForMs: await errorsExcusedForMs(stage) };
    }
    const isRefusal = keepsRefusing(samples, nowMs, { ...demand, withinMs: missed.excusedForMs });
    if (isRefusal !== null) return { missing: missed.missing, isRefusal };
  }
}

/** Kept out of the history, whose checks expect the operations of one workload. */
async function reads({ cluster, experiment }: Stage, node: ClusterNode): Promise<boolean> {
  try {
    const client = cluster.client(node);
    return isServed(await client.apply(read, experiment.workload.timeoutMs).finally(() => client.close()));
  } catch {
    return false;
  }
}
