import { groupsOf, type NonEmpty } from '@qflow/core';
import { type Call, keyOf, mayTakeBacklog } from './call.ts';
import { longestGapMs } from './timers.ts';

/** Calls of one shape within so short a time belong to one tick. */
const TICK_MS = 250;

/** The last jobs of earlier requests are less than this apart. */
const JOBS_MS = 2_000;

const msOf = ({ startNs }: Call): number => startNs / 1e6;

/**
 * Sorts the calls of a time without requests. `repeated`: those of pollers and timers. `single`: the last that may be of a slower one.
 * The others are the last jobs of earlier requests, which would otherwise pass for the work of each tick.
 * @param settledMs a queue has delivered such jobs by then
 */
export function sortIdleCalls(trace: readonly Call[], open: readonly Call[], settledMs: number, nowMs: number) {
  const groups = groupsOf(trace, keyOf);
  const polls = groups.filter(
    ([first, ...later]) => !first.isBlocking && !first.isEmpty && later.some(({ isEmpty }) => isEmpty),
  );
  const drainedMs = Math.max(...polls.map((same) => msOf(same.find(({ isEmpty }) => isEmpty)!)));
  function isRepeated(same: NonEmpty<Call>): boolean {
    const firstMs = msOf(same[0]);
    const lastMs = msOf(same.at(-1)!);
    const gapMs = longestGapMs(same);
    if (mayTakeBacklog(same[0])) return true;
    if (lastMs <= Math.max(settledMs, Math.max(drainedMs, firstMs) + TICK_MS)) return false;
    // A call that always finds work has to come a third time, and to go on.
    return (
      same.some(({ isEmpty }) => isEmpty) ||
      ((gapMs > JOBS_MS || lastMs - firstMs > 1.5 * gapMs) && nowMs - lastMs < gapMs + TICK_MS)
    );
  }
  const isOfJob = (call: Call): boolean =>
    msOf(call) < drainedMs ||
    (msOf(call) < settledMs && [...trace, ...open].some(({ isBlocking, from }) => isBlocking && from === call.from));
  const keys = new Set(groups.filter(isRepeated).map(([first]) => keyOf(first)));
  return {
    repeated: trace.filter((call) => keys.has(keyOf(call))),
    single: trace.findLast((call) => !keys.has(keyOf(call)) && !isOfJob(call)),
  };
}
