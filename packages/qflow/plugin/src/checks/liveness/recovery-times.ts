import {
  type Checker,
  type Evidence,
  type FaultEvent,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isNodeEvent,
  isPhase,
  type NodeEvent,
  nodesOf,
  type Operation,
  operations,
  pass,
} from '@qflow/checkers';
import { detections, meanTimeOf, quantileOf } from '@qflow/core';
import { goesOn, isAtStep } from '../flows/stopped-executors.ts';

/**
 * Milliseconds, in the median of a kind, beyond what operations take without harm, which on a busy machine is long: one to
 * notice, and two to recover, since a view has to be given up before the next one decides.
 */
export interface Budget {
  readonly detectMs: number;
  readonly recoverMs: number;
  /** Where other than for all kinds. */
  readonly samplesAtLeast?: number;
}

export interface RecoveryTimesOptions {
  /**
   * By kind of failure, `FAULT executor` (a victim that stopped itself as it ran a step of a flow), `FAULT leader` (as it
   * led) or `FAULT`: each has to be there. Multiples of configured time-outs.
   */
  readonly budgets: Readonly<Record<string, Budget>>;
  /** Fewer failures of a kind say nothing of their distribution. */
  readonly samplesAtLeast: number;
}

interface Sample {
  readonly kind: string;
  readonly detectMs: number | null;
  readonly recoverMs: number | null;
}

/**
 * Of an executor: until the execution that it was at goes on or ends elsewhere. A pass tells the distributions in
 * `measured`. Reads the fault events `processes.*` and `proved`, and what nodes say: `armed-stop`, lost peers, changed views,
 * and of flows `step-started`, `step-reassigned`, `leg-committed` and `execution-ended`.
 */
export function recoveryTimes({ budgets, samplesAtLeast }: RecoveryTimesOptions): Checker {
  return {
    name: 'recovery-times',
    meaning: 'For each kind of failure, the median time to notice it and to serve again is within its budget.',
    category: 'performance',
    timing: true,
    reads: ['armed-stop', ...detections, 'step-started', 'step-reassigned', 'leg-committed', 'execution-ended'],

    check(history) {
      const usualMs = medianLatency(history);
      if (usualMs === null) return inconclusive('nothing was served before the first fault');
      const samples = samplesOf(history);
      const measured = Object.keys(budgets).map((kind) => describe(kind, samples, usualMs));

      for (const [kind, budget] of Object.entries(budgets)) {
        const own = samples.filter((sample) => sample.kind === kind);
        const needed = budget.samplesAtLeast ?? samplesAtLeast;
        if (own.length < needed) {
          return inconclusive(`${own.length} failures of kind "${kind}" were verified, needed are ${needed}`);
        }
        for (const [what, allowedMs] of [
          ['detect', budget.detectMs + usualMs],
          ['recover', budget.recoverMs + 2 * usualMs],
        ] as const) {
          const median = medianOf(own, what);
          if (median !== null && median <= allowedMs) continue;
          const took =
            median === null ? 'nobody ever did in half of them' : `it took ${median.toFixed(0)} ms in the median`;
          return fail(
            `to ${what} "${kind}" ${took} of ${own.length}, allowed are ${allowedMs.toFixed(0)} ms`,
            measured.filter((one) => one.kind === kind),
          );
        }
      }
      return pass(measured);
    },
  };
}

function samplesOf(history: History): readonly Sample[] {
  const served = operations(history).filter(({ outcome }) => outcome === 'ok');
  const said = history.events.filter(isNodeEvent).sort((one, other) => one.time - other.time);
  const faultEvents = history.events.filter(isFaultEvent);
  const proved = faultEvents.filter(({ phase }) => phase === 'proved');
  return proved.flatMap((faultEvent, place): Sample | readonly [] => {
    const victims = nodesOf(faultEvent);
    const afterNs = proved[place - 1]?.time ?? 0;
    const armed = said.find(({ event, node, time }) => {
      return event === 'armed-stop' && victims.includes(node) && time > afterNs && time < faultEvent.time;
    });
    const atNs = armed?.time ?? doneAt(faultEvent, faultEvents, victims, afterNs);
    const untilNs = proved[place + 1]?.time ?? Number.POSITIVE_INFINITY;
    const detectMs = millisecondsTo(noticed(said, victims, atNs, untilNs)?.time, atNs);
    if (armed !== undefined && isAtStep(armed)) {
      const wentOn = goesOn(said, armed);
      // It was late: nothing waited for it.
      if (wentOn === 'over') return [];
      return { kind: `${faultEvent.f} executor`, detectMs, recoverMs: millisecondsTo(wentOn?.time, atNs) };
    }
    return {
      kind: armed === undefined ? faultEvent.f : `${faultEvent.f} leader`,
      detectMs,
      recoverMs: millisecondsTo(firstServed(served, atNs), atNs),
    };
  });
}

/** When the control did it. */
function doneAt(
  proof: FaultEvent,
  faultEvents: readonly FaultEvent[],
  victims: readonly string[],
  afterNs: number,
): number {
  const done = faultEvents.find(({ phase, time, value }) => {
    const node = typeof value === 'object' && value !== null && 'node' in value ? String(value.node) : '';
    return phase === 'invoked' && time > afterNs && time <= proof.time && victims.includes(node);
  });
  return done?.time ?? proof.time;
}

const noticed = (said: readonly NodeEvent[], victims: readonly string[], atNs: number, untilNs: number) =>
  said.find(({ event, node, time }) => {
    const notices = detections.has(event) || event === 'step-reassigned';
    return notices && time >= atNs && time < untilNs && !victims.includes(node);
  });

const firstServed = (served: readonly Operation[], atNs: number): number | undefined =>
  served
    .filter(({ invocation }) => invocation.time >= atNs)
    .reduce<number | undefined>(
      (first, { completion }) => Math.min(first ?? Number.POSITIVE_INFINITY, completion!.time),
      undefined,
    );

const millisecondsTo = (timeNs: number | undefined, fromNs: number): number | null =>
  timeNs === undefined || timeNs === Number.POSITIVE_INFINITY ? null : (timeNs - fromNs) / 1e6;

/** What never came counts as longer than anything. */
function medianOf(samples: readonly Sample[], what: 'detect' | 'recover'): number | null {
  const times = samples.map((sample) => sample[`${what}Ms`] ?? Number.POSITIVE_INFINITY);
  const { value } = quantileOf(times, 0.5, '');
  return value === null || !Number.isFinite(value) ? null : value;
}

function describe(kind: string, samples: readonly Sample[], usualMs: number): Evidence & { readonly kind: string } {
  const own = samples.filter((sample) => sample.kind === kind);
  const distribution = (what: 'detect' | 'recover') => {
    const times = own.flatMap((sample) => sample[`${what}Ms`] ?? []);
    const { value, interval } = { interval: null, ...meanTimeOf(times, '') };
    const sorted = [...times].sort((one, other) => one - other);
    return {
      n: times.length,
      meanMs: value,
      interval95: interval === null ? null : [...interval],
      medianMs: medianOf(own, what),
      longestMs: sorted.at(-1) ?? null,
    };
  };
  return {
    kind,
    failures: own.length,
    usualLatencyMs: usualMs,
    detect: distribution('detect'),
    recover: distribution('recover'),
  };
}

/** Of the baseline, from the intended start. */
function medianLatency(history: History): number | null {
  const before = operations(history).flatMap(({ phase, outcome, invocation, completion }) =>
    phase === 'baseline' && outcome === 'ok' ? [(completion!.time - (invocation.due ?? invocation.time)) / 1e6] : [],
  );
  return history.events.some(isPhase) ? quantileOf(before, 0.5, '').value : null;
}
