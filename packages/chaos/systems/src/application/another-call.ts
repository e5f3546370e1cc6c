import { isFaultEvent } from '@qflow/checkers';
import type { ClusterNode, WorkloadRun } from '@qflow/core';

const POLL_MS = 5;
/** A delayed call takes 40 ms. After half of that, a signal may arrive only during the next call. */
const RECENT_NS = 20e6;
/** Over four delayed calls, and within the delay around a kill. */
const WITHIN_NS = 200e6;

/**
 * Waits until a worker begins a kind of call at which it has not been killed yet. A job may get lost at only one of its calls,
 * and the rounds of an experiment are so alike that all their kills can meet the same other call.
 */
export async function untilAnotherCall({ cluster, history, signal }: WorkloadRun, { name }: ClusterNode) {
  const { clock } = cluster;
  const control = cluster.links?.calls;
  const faultEvents = history.soFar().events.filter(isFaultEvent);
  const kills = faultEvents.filter(
    ({ f, value }) => f === 'processes.kill' && (value as { node: string }).node === name,
  );
  // Without a delay, calls are too short to aim at, and a wait would let the worker finish its jobs.
  const isDelayed = faultEvents.findLast(({ f }) => f.startsWith('links.'))?.f === 'links.delay';
  if (kills.length === 0 || !isDelayed || control === undefined) return;

  const own = (await control.traffic()).filter(({ from }) => from === name);
  const callsOver = async ({ to }: { to: string }) =>
    (await control.log(name, to)).map((call) => ({ ...call, kind: `${to} ${call.kind}` }));
  for (const endNs = clock.nowNs() + WITHIN_NS; clock.nowNs() < endNs; await clock.sleep(POLL_MS, signal)) {
    const calls = (await Promise.all(own.map(callsOver))).flat().sort((one, other) => one.startNs - other.startNs);
    const last = calls.at(-1);
    if (last === undefined) return;
    const isRecent = clock.nowNs() - (last.endNs ?? last.startNs) < RECENT_NS;
    const wasHit = kills.some(({ time }) => calls.findLast(({ startNs }) => startNs < time)?.kind === last.kind);
    if (last.endNs === null && isRecent && !wasHit) return;
    // Long work between two calls is a good moment, too.
    if (last.endNs !== null && !isRecent) return;
  }
}
