import type { RunClock } from '@qflow/core';

export interface Polling {
  readonly withinMs: number;
  /** Default: 25. */
  readonly everyMs?: number;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Polls a condition, and resolves with whether it held in time. It polls once more after every pause, also after the deadline.
 * @throws the signal's reason, unless the condition holds at once
 */
export async function until(
  clock: RunClock,
  condition: () => boolean | Promise<boolean>,
  { withinMs, everyMs = 25, signal }: Polling,
): Promise<boolean> {
  const endNs = clock.nowNs() + withinMs * 1e6;
  while (!(await condition())) {
    signal?.throwIfAborted();
    if (clock.nowNs() > endNs) return false;
    await clock.sleep(everyMs, signal);
  }
  return true;
}
