import type { WorkloadRun } from '../../workloads/workload-run.ts';

/** The result of one pass of reads. */
export interface Look {
  /** The number of items that are not right yet. */
  readonly open: number;
  /** Each item that was read, with its state. A state that no earlier pass has shown is progress. */
  readonly states: readonly string[];
  /**
   * Present where the newest write is among the open ones, so that a queue may not have reached it: the number of writes that
   * may stand in that queue and that no read can show.
   */
  readonly hiddenWrites?: number;
}

/** `right`: no item is open; `at-rest`: some are, and nothing moves; `moving`: the reads gave up on a system that still worked. */
export interface Rest {
  readonly state: 'right' | 'at-rest' | 'moving';
  /** The time without progress before the last pass. */
  readonly quietMs: number;
}

/** Without progress for so long, an item is stuck and not just last in a queue. */
const leastQuietMs = { usual: 3_000, starved: 8_000, queued: 10_000 };
const MS_PER_HIDDEN_WRITE = 1_000;
/** A queue that has paused for a time may pause for so many times as long. */
const PAUSES = 3;
const OVERTIME_MS = 60_000;

export const quietMsOn = (run: Pick<WorkloadRun, 'starvation'>): number =>
  run.starvation() === null ? leastQuietMs.usual : leastQuietMs.starved;

/** Reads until every item is right, or until the deadline has passed and nothing moves any more. Only then is a write lost. */
export async function untilAtRest(
  run: Pick<WorkloadRun, 'cluster' | 'signal' | 'starvation' | 'onBacklog'>,
  deadlineNs: number,
  look: () => Promise<Look>,
): Promise<Rest> {
  const { clock } = run.cluster;
  const nowMs = (): number => clock.nowNs() / 1e6;
  const deadlineMs = deadlineNs / 1e6;
  const seen = new Set<string>();
  let progressMs = nowMs();
  let longestPauseMs = 0;
  for (let isFirst = true; ; isFirst = false) {
    const startMs = nowMs();
    const { open, states, hiddenWrites } = await look();
    const quietMs = startMs - progressMs;
    const hasMoved = open === 0 || states.some((state) => !seen.has(state));
    if (!isFirst && hasMoved && startMs > deadlineMs) run.onBacklog?.();
    if (open === 0) return { state: 'right', quietMs };
    if (isFirst || hasMoved) {
      if (!isFirst && startMs > deadlineMs + OVERTIME_MS) return { state: 'moving', quietMs };
      for (const state of states) seen.add(state);
      longestPauseMs = Math.max(longestPauseMs, quietMs);
      progressMs = nowMs();
    } else {
      const queuedMs = hiddenWrites === undefined ? 0 : leastQuietMs.queued + hiddenWrites * MS_PER_HIDDEN_WRITE;
      const neededMs = Math.min(OVERTIME_MS, Math.max(quietMsOn(run), queuedMs, PAUSES * longestPauseMs));
      if (startMs > deadlineMs && quietMs > neededMs) return { state: 'at-rest', quietMs };
    }
    await clock.sleep(Math.min(startMs > deadlineMs ? 1_000 : 500, 100 + 10 * open), run.signal);
  }
}
