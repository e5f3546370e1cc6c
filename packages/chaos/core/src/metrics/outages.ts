import type { Measured, ScheduledOperation, Span } from './measured.ts';
import { quantileOf } from './statistics.ts';

/** Served again means: at least this share of what was served in the baseline. */
export const SUCCESS_TOLERANCE = 0.9;

/** Success is judged over windows of this length, one beginning every step. Milliseconds. */
const WINDOW_MS = 500;
const STEP_MS = 100;

/** Later than this many times the baseline's median, and than this many milliseconds, is too late to count as success. */
const LATE_FACTOR = 10;
const LATE_MS = 50;

export interface Outage extends Span {
  /** False where the system had not come back when nothing more was asked: the outage lasts longer than it was seen to. */
  readonly isOver: boolean;
}

/**
 * Intervals in which windowed open-loop success is under tolerance × baseline, where success is an answer in time.
 * An outage begins when the first operation without success fell due, and ends when the last such one was served at
 * last, or fell due if it never was: its edges are those of operations, not of windows.
 * It lasts at least the usual time between two operations, and failures make one however slow the baseline was.
 * Null where there is no telling: there was no harm phase, or nothing was served before it to compare with.
 */
export function outages({ operations, phases }: Measured): readonly Outage[] | null {
  const observed = observedSpan(phases);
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

  const found: { fromMs: number; toMs: number; isOver: boolean }[] = [];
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

    const begins = without[0]!.dueMs;
    const ends = without.reduce((last, one) => Math.max(last, one.isServed ? one.endedMs! : one.dueMs), begins + gapMs);
    const current = found[found.length - 1];
    const isOver = fromMs + WINDOW_MS < observed.toMs;
    const toMs = isOver ? ends : Math.max(ends, observed.toMs);
    if (current !== undefined && begins <= current.toMs + STEP_MS) {
      current.toMs = Math.max(current.toMs, toMs);
      current.isOver = isOver;
    } else found.push({ fromMs: begins, toMs, isOver });
  }
  return found;
}

/** Where windows begin: each is whole, and the last one ends with the time that was observed. */
function windowsOf({ fromMs, toMs }: Span): readonly number[] {
  const lastMs = Math.max(fromMs, toMs - WINDOW_MS);
  const steps = Math.ceil((lastMs - fromMs) / STEP_MS);
  return [...Array.from({ length: steps }, (_, step) => fromMs + step * STEP_MS), lastMs];
}

export const NO_TELLING = 'there was no fault phase, or nothing was served before it to compare with';

/** From the start of the harm to the end of the load: what availability and outages are about. */
export function observedSpan(phases: Measured['phases']): Span | undefined {
  // A production run may be stopped in its ramp.
  const harm = phases.get('harm') ?? phases.get('ramp');
  if (harm === undefined) return undefined;
  return { fromMs: harm.fromMs, toMs: (phases.get('recovery') ?? phases.get('heal') ?? harm).toMs };
}
