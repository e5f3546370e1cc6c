import { TookTooLong } from '../cluster/bounded.ts';
import { failoverWaitMs } from '../experiment/terms.ts';
import { StoppedForSafety } from '../safety/monitor.ts';
import type { Stage } from './stage.ts';

const POLL_MS = 250;
/** Covers the bounds of one fault's selection, injection, verification and undo. */
const BASE_MS = 90_000;
/** A client may take minutes over a large set, and does so three times. */
const FINAL_READS_MS = 600_000;
/** A phase that was cut short gets this long to end by itself. */
const WIND_DOWN_MS = 30_000;

/** The longest time in which the removal of all faults can still be making progress. */
export function healWithinMs({ experiment, startsWithinMs, target }: Stage): number {
  const commandsMs = experiment.timeline.reduce((sum, { fault }) => sum + (fault.timeoutMs ?? 0), 0);
  return BASE_MS + 3 * (startsWithinMs + (target.restartDelayMs ?? 0) + commandsMs);
}

/** The longest time from the start of a phase, or its last fault event, to the next one. It exceeds the sum of all waits in it. */
function phaseWithinMs(stage: Stage, pauseMs: number): number {
  const { name, lastsMs } = stage.phase;
  if (name === 'heal') return healWithinMs(stage);
  const { recovery, workload, timeline, terms } = stage.experiment;
  const logWaitsMs = timeline.reduce((sum, { onLog }) => sum + (onLog?.withinMs ?? 0), 0);
  const waitsMs = lastsMs + recovery.withinMs + failoverWaitMs(terms?.promises ?? {}) + logWaitsMs + pauseMs;
  return healWithinMs(stage) + 3 * waitsMs + 20 * workload.timeoutMs + (name === 'final-reads' ? FINAL_READS_MS : 0);
}

/**
 * Cuts a run short when its watchdog is lost or a phase hangs, and stops the load then. Rejects once the phases are not to be
 * waited for any longer. A simulated run needs none of this, and its timers would change the fingerprint.
 * @param pauseMs production's pause after each step
 */
export async function guardPhases(stage: Stage, pauseMs: number, signal: AbortSignal): Promise<never> {
  const { cluster, cut } = stage;
  const nowMs = (): number => cluster.clock.nowNs() / 1e6;
  for (;;) {
    await cluster.clock.sleep(POLL_MS, signal);
    const lost = cluster.uncared?.() ?? null;
    const withinMs = Math.round(phaseWithinMs(stage, pauseMs));
    const hangs = nowMs() > stage.phase.progressedAtMs + withinMs;
    if (lost !== null || hangs) {
      const phase = `the phase "${stage.phase.name}"`;
      cut.abort(lost === null ? new TookTooLong(phase, withinMs) : new StoppedForSafety(lost, 'uncared'));
      stage.load?.stop().catch(() => undefined);
      throw cut.signal.reason;
    }
    if (stage.cutAtNs !== null && nowMs() > stage.cutAtNs / 1e6 + WIND_DOWN_MS) throw cut.signal.reason;
  }
}

/** For the time after the phases, in which the load goes on so that production's signals see the recovery. */
export async function stopLoadOnceUncared({ cluster, load }: Stage, signal: AbortSignal): Promise<void> {
  while ((cluster.uncared?.() ?? null) === null) await cluster.clock.sleep(POLL_MS, signal);
  await load?.stop();
}
