/**
 * Finds the outages of a run, and the one that counts for each fault.
 *
 * A leader is killed at 2 s, and requests fail or wait until 14.5 s. Later a few responses are slow, 19 times. That makes 20 outages,
 * but the fault took 12.5 s to recover from: its longest outage counts for MTTR and MTBF, and the short ones are its blips.
 */
import { maxBy } from 'es-toolkit/array';
import { groupBy } from '../groups.ts';
import type { Interval, Measured, ScheduledOperation, Span } from './measured.ts';
import { quantileOf } from './statistics.ts';

/** Served again means: at least this share of what was served in the baseline. */
export const SUCCESS_TOLERANCE = 0.9;

/** Success is judged over windows of this length, one beginning every step. Milliseconds. */
const WINDOW_MS = 500;
const STEP_MS = 100;
/** Under a light load, the healthy nodes serve a few requests between two that fail at a faulty one. Those do not end its outage. */
const SUCCESSES_BETWEEN_OUTAGES = 3;

/** Later than this many times the baseline's median, and than this many milliseconds, is too late to count as success. */
const LATE_FACTOR = 10;
const LATE_MS = 50;

export type Outage = Interval;

/**
 * Intervals in which windowed open-loop success is under tolerance × baseline, where success is a response in time, and those in which a
 * node served nothing after the removal of a fault. An outage begins when the first operation without success fell due, and ends with
 * the next response that the system serves: its edges are those of operations, not of windows.
 * Null where there is no telling: there was no harm phase, or nothing was served before it to compare with.
 */
export function outages(run: Measured): readonly Outage[] | null {
  const { operations, phases, nodeOutages = [] } = run;
  const observed = observedSpan(run);
  const baseline = phases.get('baseline');
  if (observed === undefined || baseline === undefined) return null;

  const before = operations.filter(({ dueMs }) => dueMs >= baseline.fromMs && dueMs < baseline.toMs);
  const latencies = before.flatMap(({ isServed, endedMs, dueMs }) =>
    isServed && endedMs !== null ? [endedMs - dueMs] : [],
  );
  const median = quantileOf(latencies, 0.5, '').value;
  if (median === null) return null;
  const lateMs = Math.max(LATE_MS, LATE_FACTOR * median);
  const succeeded = ({ isServed, dueMs, endedMs }: ScheduledOperation): boolean =>
    isServed && endedMs !== null && endedMs - dueMs <= lateMs;
  const needed = SUCCESS_TOLERANCE * (before.filter(succeeded).length / before.length);
  const neededAtAll = SUCCESS_TOLERANCE * (latencies.length / before.length);
  const gapMs = (baseline.toMs - baseline.fromMs) / before.length;
  const servedFromMs = firstResponses(operations);

  const found: Outage[] = [];
  // Operations stand in the order of their due times: each window is a slice that only moves forward.
  let first = 0;
  let next = 0;
  for (const fromMs of windowsOf(observed)) {
    while (first < operations.length && operations[first]!.dueMs < fromMs) first += 1;
    while (next < operations.length && operations[next]!.dueMs < fromMs + WINDOW_MS) next += 1;
    const window = operations.slice(first, next);
    const without = window.filter((operation) => !succeeded(operation));
    const isServing = window.filter(({ isServed }) => isServed).length / window.length >= neededAtAll;
    if (without.length === 0 || (isServing && (window.length - without.length) / window.length >= needed)) continue;

    const backMs = servedFromMs[first + window.lastIndexOf(without.at(-1)!)]!;
    // The load ends once requests are served again, so an outage of slow responses ends with the last of them.
    const isOver = backMs < Infinity && (isServing || fromMs + WINDOW_MS < observed.toMs);
    const lateEndsMs = without.flatMap(({ isServed, endedMs }) => (isServed ? endedMs! : []));
    const toMs = Math.max(isOver ? backMs : observed.toMs, ...lateEndsMs);
    found.push({ fromMs: without[0]!.dueMs, toMs, isOver });
  }
  return joined([...found, ...nodeOutages], Math.max(WINDOW_MS, SUCCESSES_BETWEEN_OUTAGES * gapMs));
}

/** For each operation, the earliest time at which it or a later one was served; infinite if none was. */
function firstResponses(operations: Measured['operations']): readonly number[] {
  let earliestMs = Infinity;
  return operations
    .toReversed()
    .map(({ isServed, endedMs }) => {
      if (isServed) earliestMs = Math.min(earliestMs, endedMs!);
      return earliestMs;
    })
    .reverse();
}

/** The intervals in their order, with those made one that lie closer than `apartMs`. */
export function joined(intervals: readonly Interval[], apartMs = 0): readonly Interval[] {
  const found: Interval[] = [];
  for (const next of intervals.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = found.at(-1);
    if (last === undefined || next.fromMs - last.toMs >= apartMs) found.push(next);
    else if (next.toMs >= last.toMs) found[found.length - 1] = { ...next, fromMs: last.fromMs };
  }
  return found;
}

/**
 * One outage for each fault that caused any, with the time of that fault: its longest, which is not over if any of them is not.
 * Faults that overlap count as one, since no history tells their effects apart. An outage belongs to the last fault before its middle.
 */
export function outagesOfFaults(run: Measured): readonly (Outage & { readonly faultMs: number })[] | null {
  const found = outages(run);
  if (found === null) return null;
  const faults = joined(run.faults ?? []);
  const byFault = groupBy(found, ({ fromMs, toMs }) => faults.findLast((fault) => fault.fromMs <= (fromMs + toMs) / 2));
  return [...byFault].flatMap(([fault, own]) => {
    if (fault === undefined) return [];
    return { ...maxBy(own, lengthOf)!, isOver: own.every(({ isOver }) => isOver), faultMs: fault.fromMs };
  });
}

export const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;

/** Where windows begin: each is whole, and the last one ends with the time that was observed. */
function windowsOf({ fromMs, toMs }: Span): readonly number[] {
  const lastMs = Math.max(fromMs, toMs - WINDOW_MS);
  const steps = Math.ceil((lastMs - fromMs) / STEP_MS);
  return [...Array.from({ length: steps }, (_, step) => fromMs + step * STEP_MS), lastMs];
}

export const NO_TELLING = 'there was no fault phase, or nothing was served before it to compare with';

/** From the start of the harm to the end of the load: what availability and outages are about. */
export function observedSpan({ phases, operations }: Pick<Measured, 'phases' | 'operations'>): Span | undefined {
  // A production run may be stopped in its ramp.
  const harm = phases.get('harm') ?? phases.get('ramp');
  const last = operations.at(-1);
  if (harm === undefined || last === undefined) return undefined;
  // The recovery goes on after the load, and that time shows neither service nor its lack.
  const loadEndMs = last.dueMs + (last.dueMs - operations[0]!.dueMs) / Math.max(1, operations.length - 1);
  const toMs = Math.min(loadEndMs, (phases.get('recovery') ?? phases.get('heal') ?? harm).toMs);
  return { fromMs: harm.fromMs, toMs: Math.max(harm.fromMs, toMs) };
}
