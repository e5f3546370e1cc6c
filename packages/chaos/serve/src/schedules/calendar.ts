import { minutesOf, type Schedule, weekdays } from '@qflow/runner/schedules';
import { Cron } from 'croner';

type Timing = Pick<Schedule, 'cron' | 'timeZone' | 'workingHours' | 'blackout'>;

const MINUTE_MS = 60_000;
const DAY_MINUTES = 24 * 60;
/** A step skips the rest of a closed period or of a day, so this looks years ahead. */
const MAX_STEPS = 3_000;

/** The problem of a cron expression, or null. */
export function whyNoCron(cron: string): string | null {
  // The library takes text with a colon for a single date.
  if (cron.includes(':')) return 'it holds a colon';
  try {
    new Cron(cron);
    return null;
  } catch (thrown) {
    return (thrown as Error).message.replace(/^CronPattern: |\.$/g, '');
  }
}

/** The first start after `afterMs` that working hours and blackouts allow. Null if there is none. */
export function nextTime(timing: Timing, afterMs: number): number | null {
  const cron = new Cron(timing.cron, { timezone: timing.timeZone });
  let fromMs = afterMs;
  for (let step = 0; step < MAX_STEPS; step++) {
    const dueMs = cron.nextRun(new Date(fromMs))?.getTime();
    if (dueMs === undefined) return null;
    const closedMinutes = minutesClosed(timing, wallClock(dueMs, timing.timeZone));
    if (closedMinutes === 0) return dueMs;
    fromMs = skip(dueMs, closedMinutes, timing.timeZone) - 1_000;
  }
  return null;
}

export function nextTimes(timing: Timing, afterMs: number, count: number): number[] {
  const first = count > 0 ? nextTime(timing, afterMs) : null;
  return first === null ? [] : [first, ...nextTimes(timing, first, count - 1)];
}

/** 0 if a run may start now. Otherwise the minutes until that may change. */
function minutesClosed({ workingHours, blackout }: Timing, wall: Date): number {
  const minute = wall.getUTCHours() * 60 + wall.getUTCMinutes();
  const date = wall.toISOString().slice(0, 10);
  if (blackout.some((range) => range.slice(0, 10) <= date && date <= range.slice(-10))) return DAY_MINUTES - minute;
  if (workingHours === undefined) return 0;

  const [from, to] = [minutesOf(workingHours.from), minutesOf(workingHours.to)];
  const isWithin = from < to ? from <= minute && minute < to : from <= minute || minute < to;
  // Hours that cross midnight belong to the day on which they begin.
  const day = weekdays.at(wall.getUTCDay() - (minute < from ? 1 : 0))!;
  if (isWithin && workingHours.days.includes(day)) return 0;
  return (minute < from ? from : DAY_MINUTES) - minute;
}

/** Goes up to so many minutes ahead, and stops at a change of the clocks, which may open the working hours. */
function skip(atMs: number, minutes: number, timeZone: string): number {
  const targetMs = (Math.floor(atMs / MINUTE_MS) + minutes) * MINUTE_MS;
  const isSameOffset = offsetAt(targetMs, timeZone) === offsetAt(atMs, timeZone);
  return isSameOffset || minutes === 1 ? targetMs : skip(atMs, Math.floor(minutes / 2), timeZone);
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Such as `+01:00`. */
function offsetAt(atMs: number, timeZone: string): string {
  const format = formats.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  return /[+-]\d\d:\d\d/.exec(format.format(atMs))?.[0] ?? '+00:00';
}

/** A date whose UTC fields show the local time. */
const wallClock = (atMs: number, timeZone: string): Date =>
  new Date(atMs - Date.parse(`1970-01-01T00:00${offsetAt(atMs, timeZone)}`));

/** Such as `Sun 2030-10-27 02:30:00 +02:00`. The offset tells the two halves of a repeated hour apart. */
export function localTime(atMs: number, timeZone: string): string {
  const wall = wallClock(atMs, timeZone);
  const dateAndTime = wall.toISOString().slice(0, 19).replace('T', ' ');
  return `${wall.toUTCString().slice(0, 3)} ${dateAndTime} ${offsetAt(atMs, timeZone)}`;
}
