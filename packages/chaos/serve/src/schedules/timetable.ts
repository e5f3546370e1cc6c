import { randomInt } from 'node:crypto';
import type { Schedule } from '@qflow/runner/schedules';
import { nextTime } from './calendar.ts';

/** A start that is later than this was missed, as on a suspended machine. */
const MAX_LATE_MS = 10_000;

export interface Due {
  readonly schedule: Schedule;
  readonly dueMs: number;
  readonly isMissed: boolean;
}

/** Hands out each start time at most once, also when the clock is set back. It has no timer of its own. */
export class Timetable {
  readonly #next = new Map<Schedule, number | null>();
  readonly #lastRunMs: (name: string) => number;

  /** @param lastRunMs the time for which a schedule last started a run, or 0 */
  constructor(schedules: readonly Schedule[], nowMs: number, lastRunMs: (name: string) => number) {
    this.#lastRunMs = lastRunMs;
    for (const one of schedules) this.#next.set(one, nextTime(one, Math.max(nowMs, lastRunMs(one.name))));
  }

  nextOf(schedule: Schedule): number | null {
    return this.#next.get(schedule) ?? null;
  }

  /** The schedule that has waited longest comes first, so that schedules with the same times take turns. */
  takeDue(nowMs: number): readonly Due[] {
    const due: Due[] = [];
    for (const [schedule, dueMs] of this.#next) {
      if (dueMs === null || dueMs > nowMs) continue;
      due.push({ schedule, dueMs, isMissed: nowMs - dueMs > MAX_LATE_MS });
      this.#next.set(schedule, nextTime(schedule, nowMs));
    }
    return due.sort((one, other) => this.#lastRunMs(one.schedule.name) - this.#lastRunMs(other.schedule.name));
  }
}

/** The experiments of one run, in the order of the file. */
export function pickExperiments({ experiments, pick = experiments.length }: Schedule): string[] {
  const picked = [...experiments];
  while (picked.length > pick) picked.splice(randomInt(picked.length), 1);
  return picked;
}
