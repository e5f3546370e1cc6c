import type { FaultEvent, History, HistoryEvent, NodeEvent, OperationEvent, PhaseEvent } from '@qflow/checkers';
import type { HistoryRecorder } from '../cluster/recorder.ts';

type Timed =
  Omit<OperationEvent, 'index'> | Omit<FaultEvent, 'index'> | Omit<NodeEvent, 'index'> | Omit<PhaseEvent, 'index'>;

export interface RecordedHistory extends HistoryRecorder {
  /** What has happened by now: to be looked at in this turn, since it grows. */
  soFar(): History;
}

/**
 * Records into memory, and hands on each event as it happens, where somebody wants it.
 * @param sink gets it as a line of JSON, without a line break
 * @param hear gets it as it is, to read and not to change
 */
export function recordHistory(sink?: (line: string) => void, hear?: (event: HistoryEvent) => void): RecordedHistory {
  const events: HistoryEvent[] = [];
  const early: (Timed & { time: number })[] = [];
  let clock: { nowNs(): number } | undefined;
  let startNs = 0;
  let injectionCount = 0;
  let frozen: History | undefined;

  const add = (event: Timed): void => {
    // What comes after the history was judged belongs to no verdict.
    if (frozen !== undefined) return;
    if (clock === undefined) {
      early.push({ ...event });
      return;
    }
    const numbered = { index: events.length, ...event } as HistoryEvent;
    events.push(numbered);
    sink?.(JSON.stringify(numbered));
    hear?.(numbered);
  };
  const now = (): number => clock?.nowNs() ?? 0;

  return {
    startClock(started) {
      if (clock !== undefined) return;
      clock = started;
      const time = clock.nowNs();
      startNs = time;
      for (const event of early.splice(0)) add({ ...event, time });
    },
    startNs: () => startNs,
    operation: (event) => add({ ...event, time: event.time ?? now() }),
    faultEvent(event) {
      if (event.phase === 'invoked') injectionCount += 1;
      add({ process: 'nemesis', type: 'info', ...event, time: now() });
    },
    injectionCount: () => injectionCount,
    nodeEvent: (event) => add({ type: 'event', ...event }),
    phase: (phase) => add({ type: 'phase', phase, time: now() }),
    soFar: () => ({ events }),
    frozen() {
      frozen ??= Object.freeze({ events: Object.freeze(events) });
      return frozen;
    },
  };
}
