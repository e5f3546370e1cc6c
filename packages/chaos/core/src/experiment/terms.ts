import { type Checker, type History, isOperation } from '@qflow/checkers';
import type { Promises, Terms } from '../cluster/promises.ts';
import type { Workload } from '../workloads/workload.ts';
import { withContention } from './contention.ts';
import { asEventual } from './eventual.ts';
import type { Experiment } from './experiment.ts';
import { defaultStopConditions, type StopCondition } from './stop-condition.ts';

/** Longest wait for a failover where none is promised. MongoDB, as it ships, can take half of it after a partition. */
const DEFAULT_FAILOVER_WAIT_MS = 60_000;
/** A baseline with fewer requests gives no success rate and no latency to compare with. */
const BASELINE_REQUESTS = 25;

/** Fewer requests a second meet too few faults to show anything. */
export const LEAST_RATE = 4;

/** The requests a second that a workload sends to this target. */
export function rateOf({ ratePerSecond, isRateStated }: Workload, target: Terms): number {
  const { loadShare = 1 } = target;
  const lowered = Math.max(LEAST_RATE, Math.round(loadShare * ratePerSecond));
  return target.ratePerSecond ?? (isRateStated || loadShare === 1 ? ratePerSecond : Math.min(ratePerSecond, lowered));
}

export const failoverWaitMs = ({ failoverMs }: Promises): number => failoverMs ?? DEFAULT_FAILOVER_WAIT_MS;

/** Election timeouts are random, commonly up to twice their least value. */
const FAILOVERS_PER_REACTION = 2;

/** The time in which the system surely reacts to a fault. It follows from its failover as measured, or else as promised, and is 0 without either. */
export const reactionMs = ({ promises = {}, measuredFailoverMs }: Terms): number =>
  measuredFailoverMs === undefined
    ? (promises.failoverMs ?? 0)
    : Math.min(FAILOVERS_PER_REACTION * measuredFailoverMs, failoverWaitMs(promises));

/** Longest time for which one fault can hold up the timeline: its failover, a restart, and the return of service. */
export const longestHoldMs = ({ promises, startsWithinMs = 0 }: Terms): number =>
  startsWithinMs +
  (promises === undefined ? 0 : failoverWaitMs(promises) + (promises.withinMs ?? failoverWaitMs(promises)));

const hints = {
  consistency: ['consistency', 'if stale reads are allowed, set promises.consistency: eventual'],
  failover: ['failoverMs', 'this bound is a default: promises.failover changes it'],
  within: ['withinMs', 'this bound is a default: promises.within changes it'],
} as const;

/** The reason of a failure, with the key that changes the default behind it. A stated promise needs no hint. */
export function withHint(reason: string, key: keyof typeof hints, promises: Promises | undefined): string {
  const [field, hint] = hints[key];
  return promises === undefined || promises[field] !== undefined ? reason : `${reason} (${hint})`;
}

/**
 * The experiment with the load, bounds and stop conditions that follow from a target's terms.
 * @param windowMs length of the fault window in this run
 */
export function withTerms(experiment: Experiment, target: Terms, windowMs: number): Experiment {
  const { promises, timeoutMs, ratePerSecond } = target;
  const rate = rateOf(experiment.workload, target);
  const loadShare = Math.min(1, rate / experiment.workload.ratePerSecond);
  const loaded: Experiment = {
    ...experiment,
    workload: { ...experiment.workload, ratePerSecond: rate, timeoutMs: timeoutMs ?? experiment.workload.timeoutMs },
    baselineMs:
      loadShare < 1 ? Math.max(experiment.baselineMs, (BASELINE_REQUESTS / rate) * 1_000) : experiment.baselineMs,
  };
  if ((promises ?? target.startsWithinMs ?? timeoutMs ?? ratePerSecond) === undefined) {
    if (loadShare === 1) return experiment;
    return { ...loaded, checks: experiment.checks.map((check) => check.relaxedTo?.({ loadShare }) ?? check) };
  }

  const startsWithinMs = target.restartsWithinMs ?? target.startsWithinMs;
  const delayedMs = target.restartDelayMs === undefined ? undefined : (startsWithinMs ?? 0) + target.restartDelayMs;
  const terms = {
    promises,
    startsWithinMs: delayedMs ?? startsWithinMs,
    measuredFailoverMs: target.measuredFailoverMs,
  };
  const { recovery, checks, stopConditions } = experiment;
  const adapted: Experiment = {
    ...loaded,
    terms,
    // An election may still be under way when the last fault ends.
    recovery: { withinMs: promises?.withinMs ?? recovery.withinMs + (promises?.failoverMs ?? 0) },
    checks: checks.map((check) =>
      hinted(
        withContention(check.relaxedTo?.({ ...promises, loadShare, reactionMs: reactionMs(terms) }) ?? check),
        promises,
      ),
    ),
    stopConditions: stopConditions ?? defaultStopConditions.map((one) => relaxed(one, experiment, terms, windowMs)),
  };
  return promises?.consistency === 'eventual' ? asEventual(adapted, windowMs) : adapted;
}

/** Whether the system has acknowledged a write with 202. */
export const hasQueuedWrites = ({ events }: History): boolean =>
  events.some((event) => isOperation(event) && event.type === 'ok' && event.exchange?.status === 202);

function hinted(checker: Checker, promises: Promises | undefined): Checker {
  const { promise } = checker;
  if (promise === undefined) return checker;
  return {
    ...checker,
    check(history) {
      const found = checker.check(history);
      if (found.verdict !== 'fail') return found;
      const isQueued = promise === 'consistency' && hasQueuedWrites(history);
      const reason = isQueued
        ? `${found.reason}; writes got 202 Accepted, so the system applies them later`
        : found.reason;
      return { ...found, reason: withHint(reason, promise, promises) };
    },
  };
}

/** An outage that the terms allow must not abort the run. */
function relaxed(condition: StopCondition, { timeline }: Experiment, terms: Terms, windowMs: number): StopCondition {
  if (condition.stop === 'availability-below') {
    const { promises, startsWithinMs = 0 } = terms;
    const outageMs = promises === undefined ? 0 : Math.max(failoverWaitMs(promises), promises.withinMs ?? 0);
    const heldMs = timeline.some(({ outlastsFailover }) => outlastsFailover) ? reactionMs(terms) : 0;
    return { ...condition, forMs: condition.forMs + heldMs + outageMs + startsWithinMs };
  }
  if (condition.stop !== 'deadline') return condition;
  const faults = timeline.reduce((sum, { repeats }) => sum + 1 + (repeats?.times ?? 0), 0);
  return { ...condition, windows: condition.windows + Math.ceil((faults * longestHoldMs(terms)) / windowMs) };
}
