import type { Checker } from '../checker.ts';
import { type FaultEvent, isFaultEvent, isOperation, nodesOf } from '../history/history.ts';
import { linesOf, type Operation, operations } from '../history/operations.ts';
import { type Evidence, fail, inconclusive, pass } from '../verdict.ts';

/** The fault events that mark a quiet phase, in which no client sends anything. */
export const LOAD_PAUSED = 'load.pause';
export const LOAD_RESUMED = 'load.resume';

export interface RecoveredOptions {
  /** From the moment of the fault event to the completion of the first successful operation that was invoked after it. */
  readonly withinMs: number;
  /** The bound after a healing, where it differs. */
  readonly healedWithinMs?: number;
  /** Which moments of a fault event are followed by a recovery. By default both: proved harm, and the healing of it. */
  readonly after?: readonly ('proved' | 'healed')[];
  /** With more nodes harmed than this nobody can be served. By default any harm can be recovered from while it lasts. */
  readonly tolerance?: number;
}

/**
 * The system serves again within the bound after each harm and after each heal.
 *
 * An operation that was under way when harm came says nothing, so only those invoked later count. A recovery that the
 * next harm cuts short, and that is more than is tolerated, says nothing either: what counts is the one after it. A
 * pass says the times in `measured`.
 */
export function recovered(options: RecoveredOptions): Checker {
  const { healedWithinMs = options.withinMs, after = ['proved', 'healed'], tolerance = Infinity } = options;
  const boundOf = ({ phase }: FaultEvent): number => (phase === 'proved' ? options.withinMs : healedWithinMs);
  return {
    name: 'recovered',
    meaning: 'The system serves again within the bound after each injection and after each heal.',
    category: 'recovery',
    advice:
      'Service came back later than promised: promises.failover bounds the time after a fault, and promises.within the time after its removal. For the first, check the election and heartbeat timeouts. For the second, check the reconnect back-off and the rejoin or retry intervals.',
    timing: true,
    tolerating: (nodes) => recovered({ ...options, tolerance: Math.min(tolerance, nodes) }),
    promise: 'failover',
    relaxedTo: ({ failoverMs = 0, withinMs = 0 }) =>
      recovered({
        ...options,
        withinMs: Math.max(options.withinMs, failoverMs),
        healedWithinMs: Math.max(healedWithinMs, failoverMs, withinMs),
      }),

    check(history) {
      const done = history.events.filter(isFaultEvent);
      // No request can show a recovery in a quiet phase, so its end is judged in place of its faults.
      const turns = done.filter(({ f }) => f === LOAD_PAUSED || f === LOAD_RESUMED);
      const isQuiet = ({ index }: FaultEvent) => turns.findLast((turn) => turn.index < index)?.f === LOAD_PAUSED;
      const faultEvents = done.filter(
        (faultEvent) =>
          faultEvent.f === LOAD_RESUMED ||
          ((after as readonly string[]).includes(faultEvent.phase) && !isQuiet(faultEvent)),
      );
      const hopeless = done.filter(
        (faultEvent) => faultEvent.phase === 'proved' && nodesOf(faultEvent).length > tolerance,
      );
      if (faultEvents.length === 0)
        return inconclusive(`no fault was ${after.join(' or ').replace('proved', 'verified')}`);

      const all = operations(history);
      const answered = all.filter(({ outcome }) => outcome === 'ok').sort((a, b) => endOf(a) - endOf(b));
      const lastTime = history.events.filter(isOperation).reduce((latest, { time }) => Math.max(latest, time), 0);
      const measured: Evidence[] = [];
      const unjudged: FaultEvent[] = [];

      for (const faultEvent of faultEvents) {
        const withinMs = boundOf(faultEvent);
        const first = answered.find(({ invocation }) => invocation.index > faultEvent.index);
        const tookMs = (time: number) => (time - faultEvent.time) / 1e6;
        const what = `"${faultEvent.f}" ${faultEvent.phase}`;
        const recoveredMs = first === undefined ? Number.POSITIVE_INFINITY : tookMs(endOf(first));

        if (recoveredMs <= withinMs) {
          measured.push({ f: faultEvent.f, phase: faultEvent.phase, index: faultEvent.index, recoveredMs, withinMs });
          continue;
        }
        // The proof of a healing takes time, in which the next harm may have been proved already.
        if (hopeless.some((harm) => healingOf(harm, done) > faultEvent.index && tookMs(harm.time) <= withinMs))
          continue;
        if (turns.some(({ index, time }) => index > faultEvent.index && tookMs(time) <= withinMs)) continue;
        if (first !== undefined) {
          return fail(`after ${what} it took ${show(recoveredMs)} ms to serve again, allowed are ${withinMs} ms`, [
            { ...faultEvent },
            ...linesOf(first),
          ]);
        }

        const tried = all.find(({ invocation }) => invocation.index > faultEvent.index);
        if (tried !== undefined && tookMs(lastTime) > withinMs) {
          return fail(`after ${what} nothing was served in ${show(tookMs(lastTime))} ms, allowed are ${withinMs} ms`, [
            { ...faultEvent },
            ...linesOf(tried),
          ]);
        }
        unjudged.push(faultEvent);
      }

      const [silent] = unjudged;
      if (silent === undefined) {
        return measured.length > 0 ? pass(measured) : inconclusive('the next fault cut each recovery short');
      }
      return inconclusive(
        `no load for ${boundOf(silent)} ms after "${silent.f}" ${silent.phase} (event ${silent.index})`,
      );
    },
  };
}

/** The index of the fault event that healed a harm. Without one nobody knows that the harm lasted, so its own index counts. */
const healingOf = (harm: FaultEvent, faultEvents: readonly FaultEvent[]): number =>
  faultEvents.find(
    (faultEvent) =>
      faultEvent.phase === 'healed' &&
      faultEvent.index > harm.index &&
      faultEvent.f === harm.f &&
      String(nodesOf(faultEvent)) === String(nodesOf(harm)),
  )?.index ?? harm.index;

const endOf = (operation: Operation): number => operation.completion?.time ?? Number.POSITIVE_INFINITY;
const show = (ms: number): string => ms.toFixed(1);
