import type { Executor, Work } from './executor-state.ts';

/** How much of the difference to the last leg is taken over. A few late legs among others in time change next to nothing. */
const share = { faster: 1 / 4, slower: 1 / 16 } as const;

/** How long a leg may take, in times of what legs take; and in times of the least timeout at most. */
const times = { usual: 3, least: 8 } as const;

/**
 * A leg is late by what legs take now, as a retransmission is by round trips (V. Jacobson, "Congestion Avoidance and
 * Control", 1988): where all have too much to do, or all steps take long, doing the same again elsewhere delays everyone.
 * Legs in time count for more than late ones, so an executor that is slow alone is replaced as soon as before.
 */
export function noteTimeOf(executor: Executor, { due }: Work): void {
  if (due.kind !== 'run' || due.atMs > executor.nowMs) {
    return;
  }
  const { leastTimeoutMs, nowMs } = executor;
  const differenceMs = nowMs - due.atMs - executor.usualMs;
  executor.usualMs += differenceMs * (differenceMs < 0 ? share.faster : share.slower);
  executor.currentTimeoutMs = Math.min(
    times.least * leastTimeoutMs,
    Math.max(leastTimeoutMs, times.usual * executor.usualMs),
  );
}
