import {
  eventuallyConsistent,
  FINAL_READS,
  type History,
  noLostElements,
  noLostWrites,
  operations,
} from '@qflow/checkers';
import { serversOf } from '../../cluster/services.ts';
import { hasQueuedWrites } from '../../experiment/terms.ts';
import { groupBy } from '../../groups.ts';
import type { Stage } from '../stage.ts';
import { workloadRunOf } from './application.ts';
import { readAll } from './final-reads.ts';
import { type Look, untilAtRest } from './rest.ts';

export type Convergence =
  | {
      /** The start of the first pass that showed everything. */
      readonly readAtNs: number;
      readonly isAtOnce: boolean;
      /** The longest time for which a write was seen to be missing, since its acknowledgement and the removal of the fault. */
      readonly lagMs: number;
      /** A queue, and no replica, may have been late. */
      readonly isBacklog: boolean;
    }
  /** The system is at rest, and the final reads will fail for this reason. */
  | { readonly missing: string };

/** An application's workload polls for its own items, and the reads of a queue cannot be repeated. */
export const rehearsesFinalReads = ({ experiment: { terms, workload }, cluster }: Stage): boolean =>
  terms?.promises !== undefined &&
  workload.settle === undefined &&
  (terms.promises.consistency === 'eventual' ||
    workload.converges === true ||
    (cluster.fingerprint === undefined && ['set', 'register'].includes(workload.name)));

/**
 * Rehearses the final reads until they would pass, or the system has come to rest: a write that waits in a queue is late, and
 * not lost. A system with a promise of time gets that time in any case. @throws Error where the system does not come to rest
 */
export async function convergence(stage: Stage, deadlineNs: number, removalNs: number): Promise<Convergence> {
  const { history, cluster, experiment } = stage;
  const { consistency, withinMs } = experiment.terms?.promises ?? {};
  const { converges = false } = experiment.workload;
  const isEventual = consistency === 'eventual' || converges;
  const notBeforeNs = isEventual || withinMs !== undefined ? deadlineNs : cluster.clock.nowNs();
  const checkers = converges
    ? experiment.checks.filter(({ category }) => category === 'safety' || category === 'durability')
    : [noLostWrites(), noLostElements(), ...(isEventual ? [eventuallyConsistent()] : [])];
  // A violation that is there before the reads has nothing to do with lag, and no wait would end it.
  const pending = converges ? checkers.filter((one) => one.check(history.soFar()).verdict !== 'fail') : checkers;
  // A set may take a request for each element. Where no replica may lag, one node shows whether a queue is still at work.
  const asked = serversOf(cluster).slice(0, isEventual || experiment.workload.name !== 'set' ? undefined : 1);
  let passes = 0;
  let readAtNs = 0;
  let lagMs = 0;
  let missing: string | undefined;

  const { state } = await untilAtRest(workloadRunOf(stage), notBeforeNs, async () => {
    passes += 1;
    readAtNs = cluster.clock.nowNs();
    const index = history.soFar().events.length;
    await readAll(stage, experiment.workload.finalReads(), asked);
    const events = history
      .soFar()
      .events.toSpliced(index, 0, { type: 'phase', phase: FINAL_READS, index, time: readAtNs });
    const [failure] = pending.map((one) => one.check({ events })).filter((found) => found.verdict === 'fail');
    missing = failure?.reason;
    if (failure === undefined) return { open: 0, states: [] };
    const sinceNs = converges ? removalNs : Math.max(removalNs, oldestMissingNs({ events }));
    lagMs = Math.max(lagMs, (readAtNs - sinceNs) / 1e6);
    const { open, states, ...queued } = lookAt({ events });
    return { open, states, ...(!converges && queued) };
  });
  if (state === 'moving') {
    throw new Error(
      'acknowledged writes were still showing up when the reads gave up; lower "rate", or raise promises.within',
    );
  }
  if (missing !== undefined) return { missing };
  const isBacklog = !isEventual || serversOf(cluster).length === 1 || hasQueuedWrites(history.soFar());
  return { readAtNs, isAtOnce: passes === 1, lagMs, isBacklog };
}

/** The acknowledgement of the oldest write that a final read does not reflect; infinite without one. */
function oldestMissingNs(history: History): number {
  const served = operations(history).filter(({ outcome }) => outcome === 'ok');
  const writesTo = groupBy(
    served.filter(({ f }) => f === 'add' || f === 'write'),
    ({ key }) => key,
  );
  let oldestNs = Infinity;
  for (const { key, result } of served.filter(({ phase }) => phase === FINAL_READS)) {
    const writes = writesTo.get(key) ?? [];
    const shown = new Set([result].flat());
    // A register reflects every write that began before the write of its value had ended.
    const source = writes.find(({ f, value }) => f === 'write' && shown.has(value));
    const reflectedNs = source?.completion?.time ?? (result === null ? -Infinity : Infinity);
    for (const { f, value, invocation, completion } of writes) {
      const isMissing = f === 'add' ? !shown.has(value) : invocation.time > reflectedNs;
      if (isMissing) oldestNs = Math.min(oldestNs, completion!.time);
    }
  }
  return oldestNs;
}

function lookAt(history: History): Look {
  const served = operations(history).filter(({ outcome }) => outcome === 'ok');
  const shown = served
    .filter(({ phase }) => phase === FINAL_READS)
    .flatMap(({ invocation: { node }, key, result }) => [result].flat().map((value) => ({ node, key, value })));
  const newest = served.findLast(({ f }) => f === 'add' || f === 'write');
  const isBehind = !shown.some(({ key, value }) => key === newest?.key && value === newest?.value);
  return {
    open: shown.length + 1,
    states: shown.map((one) => JSON.stringify(one)),
    ...(isBehind && { hiddenWrites: 0 }),
  };
}
