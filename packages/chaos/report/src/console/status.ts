import type { Progress } from '@qflow/core';
import { conditionsText } from '../attempts.ts';
import { duration } from '../quantities.ts';
import { termFor } from '../terms.ts';
import { fit, oneLine } from './width.ts';

/** What the status line shows: what runs now. */
export interface Status {
  readonly id: string;
  readonly position: number;
  readonly of: number;
  readonly phase: string;
  readonly leftMs: number | null;
  /** Of the paths of a plan. */
  readonly doneShare: number | null;
  /** Descriptions of the faults that are not healed yet. */
  readonly faults: readonly string[];
  readonly operationsPerSecond: number | null;
  readonly failing: number;
}

const blank = { phase: '', leftMs: null, doneShare: null, faults: [], operationsPerSecond: null, failing: 0 } as const;
export const idle: Status = { id: '', position: 0, of: 0, ...blank };

export function next(status: Status, progress: Progress): Status {
  switch (progress.kind) {
    case 'experiment-started':
      return { id: progress.id, position: progress.position, of: progress.of, ...blank };
    case 'phase':
      // The last reading of the load was of the phase before.
      return {
        ...status,
        phase: progress.phase,
        leftMs: progress.leftMs,
        doneShare: null,
        operationsPerSecond: null,
        failing: 0,
      };
    case 'fault': {
      const others = status.faults.filter((description) => description !== progress.description);
      return { ...status, faults: progress.stage === 'healed' ? others : [...others, progress.description] };
    }
    case 'case':
      if (progress.note !== undefined) return status;
      if (progress.leftMs !== undefined) {
        const { position: done, of, leftMs, name } = progress;
        return {
          ...status,
          phase: `${done} of ${of} paths`,
          doneShare: of > 0 ? done / of : 0,
          leftMs,
          faults: [name],
        };
      }
      return {
        ...status,
        doneShare: null,
        leftMs: null,
        phase: progress.of === 0 ? '' : `${progress.unit ?? 'case'} ${progress.position} of ${progress.of}`,
        faults: [progress.name],
      };
    case 'load':
      return {
        ...status,
        operationsPerSecond: progress.operationsPerSecond,
        failing: progress.failing,
        leftMs: progress.leftMs,
      };
    case 'harm-removed':
      return { ...status, faults: [] };
    case 'cut':
    case 'repeat':
    case 'alert':
      return status;
  }
}

/** What people have to read even where only the status is shown. */
export const isNews = (progress: Progress): boolean =>
  'note' in progress || ['cut', 'harm-removed', 'alert', 'repeat'].includes(progress.kind);

const BAR_COLUMNS = 16;

const barOf = (share: number): string => '█'.repeat(Math.floor(share * BAR_COLUMNS)).padEnd(BAR_COLUMNS, '░');

/** One line that fits a terminal of `width` columns. `drawsBar` does so in place of the name, while the paths of a plan run. */
export function statusLine(status: Status, width: number, { drawsBar = false, isBrief = false } = {}): string {
  const name = isBrief ? 'Testing' : `[${status.position}/${status.of}] ${status.id}`;
  const parts = [
    drawsBar && status.doneShare !== null ? barOf(status.doneShare) : name,
    isBrief && status.doneShare === null ? '' : termFor(status.phase),
    status.operationsPerSecond === null ? '' : `${Math.round(status.operationsPerSecond)} op/s`,
    status.failing > 0 ? `${status.failing} failing` : '',
    status.leftMs === null ? '' : `${duration(Math.ceil(status.leftMs / 1000) * 1000)} left`,
    // Last, because it is the longest: what does not fit is cut.
    status.faults.join(', '),
  ];
  return fit(parts.filter((part) => part !== '').join(' · '), width);
}

/** The same as a line of a log, or null where a log needs none. */
export function logLine(progress: Progress): string | null {
  switch (progress.kind) {
    case 'experiment-started':
      return oneLine(`${progress.id}: started, ${progress.position} of ${progress.of}`);
    case 'phase':
      return oneLine(
        `${progress.id}: ${termFor(progress.phase)}${progress.leftMs === null ? '' : `, ${duration(progress.leftMs)} left`}`,
      );
    case 'fault':
      return oneLine(`${progress.id}: ${progress.description}: ${termFor(progress.stage)}`);
    case 'cut':
      return oneLine(`${progress.id}: cut short, and healing: ${progress.reason}`);
    case 'repeat': {
      const why =
        progress.next === undefined
          ? 'on a reused deployment, so it runs again on a fresh one'
          : `on a starved host, so it runs again ${conditionsText(progress.next)}`;
      return oneLine(`${progress.id}: ${progress.verdict} ${why}: ${progress.reason}`);
    }
    case 'harm-removed':
      return oneLine(
        `${progress.id}: faults removed ${Math.round(progress.harmRemovedMs)} ms after the abort, all ready after ${Math.round(progress.readyMs)} ms`,
      );
    case 'alert': {
      const what = `${progress.id}: alert of ${progress.event} by ${progress.channel}`;
      return oneLine(progress.failed === null ? `${what}: sent` : `${what} could not be sent: ${progress.failed}`);
    }
    case 'case':
      return progress.note === undefined ? null : oneLine(progress.note);
    case 'load':
      return null;
  }
}
