import type { Schedule } from '@qflow/runner/schedules';
import { localTime, nextTimes } from './calendar.ts';

export const describeTiming = ({ cron, timeZone, workingHours: hours }: Schedule): string =>
  `${cron} in ${timeZone}${hours === undefined ? '' : `, ${hours.from} to ${hours.to} on ${hours.days.join(' ')}`}`;

export const describeChoice = ({ experiments, pick }: Schedule): string =>
  `${pick === undefined ? '' : `${pick} at random of `}${experiments.join(', ')}`;

/** The text of `serve --dry-run` for one schedule. */
export function describeSchedule(schedule: Schedule, nowMs: number): string {
  const times = nextTimes(schedule, nowMs, 10).map(
    (atMs) => `${localTime(atMs, schedule.timeZone)}  (${new Date(atMs).toISOString().replace('.000', '')})`,
  );
  return [`${schedule.name}: ${describeTiming(schedule)}`, `runs ${describeChoice(schedule)}`, ...times].join('\n  ');
}
