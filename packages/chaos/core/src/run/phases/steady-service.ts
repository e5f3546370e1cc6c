/**
 * Times the return of service from the removal of a fault.
 *
 * A partition is removed at 7 s, and the fault phase goes on until 14 s. One node refuses requests until 15 s. Its recovery took 8 s,
 * whenever the run comes to look at it, since the history has every request. Each such time is kept in `Stage.recoveries`, from which the
 * check, the metric and the chart all take it.
 */
import { serversOf } from '../../cluster/services.ts';
import { policyOf } from '../../experiment/run-policy.ts';
import { joined } from '../../metrics/outages.ts';
import { faultIntervals } from '../injection/injection.ts';
import type { MissedRecovery, Stage } from '../stage.ts';
import { errorsExcusedForMs, mayLoseLeader } from './excuse.ts';
import { lastOf, SILENCE_MS, serviceByNode } from './node-service.ts';
import type { Demand } from './sample.ts';
import { ServiceWatch } from './service-watch.ts';
import { keepsRefusing, SLICE_MS, steadiness } from './steadiness.ts';

const LEAST_REQUESTS = 10;
/** A single error of an operation is no trend, so each has to occur several times. */
const CYCLES = 3;
/** A cluster that has missed its bound is watched for so long beyond twice that bound, to tell how late it is. */
const OVERTIME_MS = 5_000;
const LONGEST_OVERTIME_MS = 30_000;

/** The time from the removal until service was steady, or the reason why that was not in time. */
export type Service = { readonly afterMs: number } | MissedRecovery;

/** Milliseconds since the run's start. */
export const runMs = ({ cluster, history }: Stage, timeNs = cluster.clock.nowNs()): number =>
  (timeNs - history.startNs()) / 1e6;

/** When the last fault was removed, or the run last restored the load or a node. Without any of these, the start of the phase. */
export function lastRemovalMs(stage: Stage): number {
  const removalsMs = [...stage.injector.records().map(({ healedAtMs }) => healedAtMs), stage.restoredAtMs];
  const known = removalsMs.filter((atMs) => atMs !== null);
  return known.length > 0 ? Math.max(...known) : stage.phase.startedAtMs;
}

/** Waits between two faults until every node serves, for half a second. A miss stands, whatever comes later. */
export async function servesAgain(stage: Stage): Promise<boolean> {
  const fromMs = lastRemovalMs(stage);
  const found = await judged(stage, watchFrom(stage, fromMs), demandOf(stage, 0), fromMs);
  if ('missing' in found) stage.recovery ??= found;
  return !('missing' in found);
}

/** Waits after the last fault until reads and writes are each served steadily, by every node. */
export async function steadyService(stage: Stage, fromMs: number): Promise<Service> {
  const demand = demandOf(stage, steadyMsOf(stage));
  const endMs = runMs(stage) + demand.forMs;
  const watch = watchFrom(stage, fromMs);
  const found = await judged(stage, watch, demand, fromMs);

  // The fault phase may have gone on for long. An outage in that rest is no part of the recovery, but has to end within its bound too.
  for (let seenMs = fromMs + watch.seenMs; !('missing' in found) && seenMs + SLICE_MS <= endMs;) {
    const later = watchFrom(stage, seenMs);
    // Short steps through the fault phase let the bound begin with the outage.
    const rest = { ...demandOf(stage, seenMs < stage.phase.startedAtMs ? 0 : endMs - seenMs), nodes: [] };
    const relapse = await judged(stage, later, rest, seenMs, false);
    if ('missing' in relapse) return stoppedAgain(stage, relapse, seenMs);
    seenMs += later.seenMs;
  }
  return found;
}

/** A system that had recovered, and then stopped serving without a fault. */
export function stoppedAgain(stage: Stage, { tookMs, ...missed }: MissedRecovery, atMs: number): MissedRecovery {
  const fromMs = lastRemovalMs(stage);
  stage.recoveries.set(fromMs, { fromMs, toMs: runMs(stage), isOver: false });
  return { ...missed, stoppedAfterMs: atMs - fromMs };
}

/** Times the recoveries between the faults of a timeline that has not waited for them. The next fault may leave one open. */
export function timeEarlierRecoveries(stage: Stage): void {
  const faults = joined(faultIntervals(stage.injector.records(), runMs(stage)));
  const demand = { ...demandOf(stage, 0), nodes: [] };
  for (const [place, { fromMs: nextMs }] of faults.slice(1).entries()) {
    const fromMs = faults[place]!.toMs;
    if ([...stage.recoveries.keys()].some((atMs) => atMs >= fromMs && atMs <= nextMs)) continue;
    const found = watchFrom(stage, fromMs).recall(steadiness, demand, nextMs - fromMs);
    if (found === null) continue;
    const isOver = 'afterMs' in found;
    stage.recoveries.set(fromMs, { fromMs, toMs: fromMs + (isOver ? found.afterMs : demand.withinMs), isOver });
    if (!isOver) stage.recovery ??= missedBy(found.missing, demand);
  }
}

/** The time for which service has to last after the last fault. A target without promises needs only the least. */
function steadyMsOf({ experiment, schedule }: Stage): number {
  if (experiment.terms?.promises === undefined) return 0;
  const { ratePerSecond, cycle = 0 } = experiment.workload;
  return Math.max(Math.min(policyOf(experiment).steadyMs, schedule.harmMs), ((CYCLES * cycle) / ratePerSecond) * 1_000);
}

const watchFrom = (stage: Stage, fromMs: number) => new ServiceWatch(stage, stage.history.startNs() + fromMs * 1e6);

const demandOf = ({ experiment, cluster, baselineShare, readable }: Stage, forMs: number): Demand => ({
  forMs: Math.max(forMs, SLICE_MS, (LEAST_REQUESTS / experiment.workload.ratePerSecond) * 1_000),
  withinMs: experiment.recovery.withinMs,
  baselineShare: baselineShare ?? 1,
  nodes: serversOf(cluster)
    .slice(0, experiment.cluster.clients)
    .map(({ name }) => name),
  readable: readable.map(({ name }) => name),
});

export const missedBy = (missing: string, { withinMs }: Pick<Demand, 'withinMs'>): MissedRecovery => ({
  isRecovered: false,
  missing,
  withinMs,
  reachedAfterMs: {},
});

/** Watches until the demand is met or missed, and records the times. @param isRecovery the watch begins with the removal of a fault */
async function judged(
  stage: Stage,
  watch: ServiceWatch,
  demand: Demand,
  fromMs: number,
  isRecovery = true,
): Promise<Service> {
  const steady = await watch.until(steadiness, demand);
  if ('missing' in steady) stage.unservedOperation ??= steady.f;
  const found = 'missing' in steady ? await examined(stage, watch, demand, steady) : steady;

  const tookMs = 'missing' in found ? found.tookMs : found.afterMs;
  const seenMs = fromMs + watch.seenMs;
  if (isRecovery) {
    const isOver = tookMs !== undefined;
    stage.recoveries.set(fromMs, { fromMs, toMs: isOver ? fromMs + tookMs : seenMs, isOver });
  }
  const { downMs, backMs = 0 } = lastOf(serviceByNode(watch.samples, demand)) ?? {};
  if (downMs !== undefined && backMs - downMs >= SILENCE_MS) {
    const isOver = backMs < Infinity;
    stage.nodeOutages.set(fromMs, { fromMs: fromMs + downMs, toMs: isOver ? fromMs + backMs : seenMs, isOver });
  }
  return found;
}

/** Watches on after a miss: to tell refusals from the delays of a starved host, and to see how late a cluster is. */
async function examined(
  stage: Stage,
  watch: ServiceWatch,
  demand: Demand,
  steady: { readonly missing: string; readonly isRefusal: boolean },
): Promise<MissedRecovery> {
  const { experiment } = stage;
  const missed = missedBy(steady.missing, demand);
  if (experiment.terms?.promises === undefined) return missed;

  const isRefusal =
    !mayLoseLeader(stage) &&
    (steady.isRefusal || (await watch.until(keepsRefusing, { ...demand, withinMs: await errorsExcusedForMs(stage) })));
  const withinMs = demand.withinMs + Math.min(demand.withinMs + OVERTIME_MS, LONGEST_OVERTIME_MS);
  const overtime = { ...demandOf(stage, steadyMsOf(stage)), nodes: demand.nodes, withinMs };
  const late = policyOf(experiment).diagnosesByRequests ? null : await watch.until(steadiness, overtime);
  return {
    ...missed,
    ...(isRefusal && { isRefusal }),
    ...(late !== null && 'afterMs' in late && { tookMs: late.afterMs }),
  };
}
