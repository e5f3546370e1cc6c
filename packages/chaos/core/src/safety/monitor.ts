import { bounded, messageOf } from '../cluster/bounded.ts';
import type { StopCondition } from '../experiment/stop-condition.ts';
import { type Circumstances, violationOf } from './judge-stop-condition.ts';

/** A stop condition tripped, or could not be judged. */
export class StoppedForSafety extends Error {
  override readonly name = 'StoppedForSafety';
  /** The stop condition that has tripped, if one has. */
  readonly stop: StopCondition['stop'] | undefined;

  constructor(message: string, stop?: StopCondition['stop']) {
    super(message);
    this.stop = stop;
  }
}

export interface MonitorOptions extends Omit<Circumstances, 'startMs' | 'nowMs'> {
  readonly conditions: readonly StopCondition[];
  onReading?(condition: StopCondition, holds: boolean): void;
  /** Called once, when a condition trips. */
  onStop(reason: StoppedForSafety): void;
}

/** How long one condition may take to be judged. */
export const JUDGED_WITHIN_MS = 5_000;
const PROBED_EVERY_MS = 1_000;
const POLL_MS = 200;

/**
 * Watches the stop conditions while harm is on, until `signal`. One that cannot be judged stops the run too: it fails
 * closed. Each is watched on its own, so that one which is slow to judge holds up no other.
 */
export async function monitor(options: MonitorOptions, signal: AbortSignal): Promise<void> {
  const startMs = options.cluster.clock.nowNs() / 1e6;
  const over = new AbortController();
  const end = (): void => over.abort();
  if (signal.aborted) end();
  signal.addEventListener('abort', end, { once: true });
  const stop = (reason: StoppedForSafety): void => {
    if (over.signal.aborted) return;
    end();
    options.onStop(reason);
  };
  const ended = new Promise<void>((resolve) => over.signal.addEventListener('abort', resolve, { once: true }));
  await Promise.all(
    options.conditions.map((condition) => {
      const watched = watch(condition, options, startMs, stop, over.signal);
      // The faults are removed after this, and must not wait for a slow probe.
      return condition.stop === 'probe' ? Promise.race([watched, ended]) : watched;
    }),
  );
  signal.removeEventListener('abort', end);
}

async function watch(
  condition: StopCondition,
  options: MonitorOptions,
  startMs: number,
  stop: (reason: StoppedForSafety) => void,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = options.cluster;
  const everyMs = condition.stop === 'probe' ? (condition.everyMs ?? PROBED_EVERY_MS) : POLL_MS;
  const toleratedMs = 'forMs' in condition ? (condition.forMs ?? 0) : 0;
  let sinceMs: number | null = null;

  for (;;) {
    try {
      await clock.sleep(everyMs, signal);
    } catch {
      return;
    }
    const nowMs = clock.nowNs() / 1e6;
    let violation: string | null;
    try {
      violation = await bounded(clock, JUDGED_WITHIN_MS, `judging ${condition.stop}`, () =>
        violationOf(condition, { ...options, startMs, nowMs }),
      );
    } catch (thrown) {
      stop(new StoppedForSafety(`${condition.stop} could not be judged: ${messageOf(thrown)}`));
      return;
    }
    if (signal.aborted) return;
    sinceMs = violation === null ? null : (sinceMs ?? nowMs);
    if (violation !== null && sinceMs !== null && nowMs - sinceMs >= toleratedMs) {
      stop(new StoppedForSafety(violation, condition.stop));
    }
    options.onReading?.(condition, violation === null);
    if (signal.aborted) return;
  }
}
