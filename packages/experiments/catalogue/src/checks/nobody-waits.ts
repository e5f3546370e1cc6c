import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isDeed,
  isPhase,
  linesOf,
  operations,
  pass,
} from '@qflow/checkers';
import { type Span, withBareQuorum } from './bare-quorum.ts';

export interface NobodyWaitsOptions {
  /** Many times what any answer takes when all is well, and less than clients wait for one node. */
  readonly withinMs: number;
}

/**
 * While nothing is harmed, nobody waits for an answer for long, also for that to what was asked under harm.
 *
 * Reads all operations, the deeds, and the phases `steady-state` and `recovery`: nothing is harmed from the first to the first deed, and from
 * the second on. Nor does it count as harm that as many nodes are dead as may be, while nothing else is done.
 */
export function nobodyWaits({ withinMs }: NobodyWaitsOptions): Checker {
  return {
    name: 'nobody-waits',

    check(history) {
      const endNs = history.events.at(-1)?.time ?? 0;
      const calm = [...calmOf(history, endNs), ...withBareQuorum(history)];
      let longestMs = 0;
      for (const operation of operations(history)) {
        const { invocation, completion } = operation;
        for (const { fromNs, toNs } of calm) {
          const waitedNs = Math.min(completion?.time ?? endNs, toNs) - Math.max(invocation.time, fromNs);
          longestMs = Math.max(longestMs, waitedNs / 1e6);
          if (waitedNs <= withinMs * 1e6) continue;
          const waited = `${Math.round(waitedNs / 1e6)} ms while a quorum was well`;
          return fail(`whoever asked ${invocation.node} for "${operation.f}" waited for ${waited}`, linesOf(operation));
        }
      }
      return calm.length > 0 ? pass([{ longestMs, withinMs }]) : inconclusive('there was no time without harm');
    },
  };
}

function calmOf({ events }: History, endNs: number): readonly Span[] {
  const phaseNs = (name: string): number | undefined => events.find((one) => isPhase(one) && one.phase === name)?.time;
  const [beganNs, recoveryNs] = [phaseNs('steady-state') ?? phaseNs('baseline'), phaseNs('recovery')];
  const firstNs = events.find((one) => isDeed(one))?.time ?? endNs;
  return [
    ...(beganNs === undefined ? [] : [{ fromNs: beganNs, toNs: firstNs }]),
    ...(recoveryNs === undefined ? [] : [{ fromNs: recoveryNs, toNs: endNs }]),
  ];
}
