import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  isPhase,
  linesOf,
  operations,
  pass,
} from '@qflow/checkers';
import { type Span, withBareQuorum } from './bare-quorum.ts';

export interface NobodyWaitsOptions {
  /** Many times what any answer takes when all is well, and less than clients wait for one node. */
  readonly withinMs: number;
  /** Operations that wait for others of their name and key, as for a lock. Their wait begins anew whenever one of these ends. */
  readonly inLine?: readonly string[];
}

/**
 * Reads all operations, the fault events, and the phases `steady-state` and `recovery`: nothing is harmed from the first to the first fault event, and from
 * the second on. Nor does it count as harm that as many nodes are dead as may be, while nothing else is done.
 */
export function nobodyWaits({ withinMs, inLine = [] }: NobodyWaitsOptions): Checker {
  return {
    name: 'nobody-waits',
    meaning: 'While no fault is active, no request waits long, even one that was sent during a fault.',
    category: 'liveness',

    check(history) {
      const endNs = history.events.at(-1)?.time ?? 0;
      const calm = [...calmOf(history, endNs), ...withBareQuorum(history)];
      let longestMs = 0;
      const all = operations(history);
      for (const operation of all) {
        const { invocation, completion, f, key } = operation;
        const line = inLine.includes(f) ? all.filter((other) => other.f === f && other.key === key) : [];
        const movedNs = line.flatMap((other) => other.completion?.time ?? []);
        for (const { fromNs, toNs } of calm) {
          const span = { fromNs: Math.max(invocation.time, fromNs), toNs: Math.min(completion?.time ?? endNs, toNs) };
          const waitedNs = longestWithout(movedNs, span);
          longestMs = Math.max(longestMs, waitedNs / 1e6);
          if (waitedNs <= withinMs * 1e6) continue;
          const request = `"${f}"${key === undefined ? '' : ` of ${key}`} at ${invocation.node}`;
          const end = completion?.error === undefined ? '' : ` (${completion.error})`;
          const why = `${request} waited for ${Math.round(waitedNs / 1e6)} ms while a quorum was healthy${end}`;
          return fail(why, [...linesOf(operation), { stalledAtNs: (span.fromNs + span.toNs) / 2 }]);
        }
      }
      return calm.length > 0 ? pass([{ longestMs, withinMs }]) : inconclusive('there was no time without faults');
    },
  };
}

/** The longest part of a span in which none of these times lies. */
function longestWithout(timesNs: readonly number[], { fromNs, toNs }: Span): number {
  const inside = timesNs.filter((time) => time > fromNs && time < toNs).sort((one, other) => one - other);
  return Math.max(...[...inside, toNs].map((time, place) => time - (inside[place - 1] ?? fromNs)));
}

function calmOf({ events }: History, endNs: number): readonly Span[] {
  const phaseNs = (name: string): number | undefined => events.find((one) => isPhase(one) && one.phase === name)?.time;
  const [beganNs, recoveryNs] = [phaseNs('steady-state') ?? phaseNs('baseline'), phaseNs('recovery')];
  const firstNs = events.find((one) => isFaultEvent(one))?.time ?? endNs;
  return [
    ...(beganNs === undefined ? [] : [{ fromNs: beganNs, toNs: firstNs }]),
    ...(recoveryNs === undefined ? [] : [{ fromNs: recoveryNs, toNs: endNs }]),
  ];
}
