import {
  type Checker,
  FINAL_READS,
  fail,
  inconclusive,
  isNodeEvent,
  isPhase,
  linesOf,
  type NodeEvent,
  operations,
  pass,
} from '@qflow/checkers';
import type { Program } from '../../workloads/programs/draw-program.ts';
import { field } from '../field.ts';

/** Clocks may be a twentieth fast or slow. */
const DRIFT = 1.06;

/**
 * Reads operations `launch`, node events `execution-ended` and `calendar-jumped`, and the phase `final-reads`.
 * @param spareMs for all that is not waiting
 */
export function programsKeepTime({ spareMs }: { readonly spareMs: number }): Checker {
  return {
    name: 'programs-keep-time',
    meaning:
      'A generated flow takes as long as its waits and backoffs say: never less, and not much more once the cluster has recovered.',
    category: 'safety',

    check(history) {
      const wellNs = history.events.find((one) => isPhase(one) && one.phase === FINAL_READS)?.time ?? Infinity;
      const ends = new Map<unknown, NodeEvent>();
      const reports = history.events.filter(isNodeEvent);
      for (const said of reports.toReversed()) {
        if (said.event === 'execution-ended') ends.set(field(said, 'execution'), said);
      }
      let judged = 0;
      for (const launch of operations(history).filter(({ f, outcome }) => f === 'launch' && outcome === 'ok')) {
        const [end, { takes }] = [ends.get(launch.result), launch.value as Program];
        if (end === undefined || takes === undefined) continue;
        judged += 1;
        const [tookMs, wellMs] = [(end.time - launch.invocation.time) / 1e6, (end.time - wellNs) / 1e6];
        const flaw =
          tookMs < takes.leastMs / DRIFT && !mayEndEarly(reports, launch.invocation.time, end.time)
            ? `has to wait for ${takes.leastMs} ms, and ended after ${Math.round(tookMs)} ms`
            : wellMs > takes.mostMs * DRIFT + spareMs
              ? `waits for ${takes.mostMs} ms at most, and ended ${Math.round(wellMs)} ms after the recovery`
              : null;
        if (flaw !== null)
          return fail(`${launch.key} ${flaw} (execution ${launch.result})`, [...linesOf(launch), { ...end }]);
      }
      return judged > 0 ? pass([{ judged }]) : inconclusive('no generated flow was seen to end');
    },
  };
}

/** A restarted node goes on with a wait by its calendar. So f + 1 nodes end a wait early if their calendars jumped ahead during it. */
function mayEndEarly(reports: readonly NodeEvent[], fromNs: number, untilNs: number): boolean {
  const misled = reports.filter(
    (one) =>
      one.event === 'calendar-jumped' &&
      Number(field(one, 'byMs')) > 0 &&
      one.time - Number(field(one, 'agoMs')) * 1e6 >= fromNs &&
      one.time <= untilNs,
  );
  return countOfNodes(misled) * 3 >= countOfNodes(reports);
}

const countOfNodes = (reports: readonly NodeEvent[]): number => new Set(reports.map(({ node }) => node)).size;
