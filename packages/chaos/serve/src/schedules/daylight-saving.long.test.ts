import { scheduleSchema } from '@qflow/runner/schedules';
import { describe, expect, test } from 'vitest';
import { nextTime } from './calendar.ts';

const STEP_MS = 15 * 60_000;
const DAY_MS = 86_400_000;

/** Both hemispheres, changes at midnight, and changes by half an hour and by two hours. */
const zones = [
  'Europe/Berlin',
  'America/New_York',
  'Australia/Sydney',
  'America/Santiago',
  'America/Havana',
  'Australia/Lord_Howe',
  'Antarctica/Troll',
];

const steps = (fromMs: number, count: number, stepMs: number) =>
  Array.from({ length: count }, (_, at) => fromMs + at * stepMs);

// The expected times come from reading a wall clock each quarter of an hour, without the cron library.
describe.each(zones)('%s', (timeZone) => {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  const timeAt = (atMs: number) => format.format(atMs).slice(11);
  const changes = steps(Date.parse('2027-01-01'), 365, DAY_MS).filter((day) => timeAt(day) !== timeAt(day + DAY_MS));
  const around = (dayMs: number) => steps(dayMs - 2 * DAY_MS, 6 * 96, STEP_MS);

  /** A server may start at any moment, and must find the same times. */
  function expectTimes(written: object, dayMs: number, expected: readonly number[]): void {
    const schedule = scheduleSchema.parse({ name: 'a', timeZone, ...written });
    for (const startMs of steps(dayMs - DAY_MS / 4, 144, STEP_MS)) {
      const wanted = new Date(expected.find((atMs) => atMs > startMs)!);
      expect(new Date(nextTime(schedule, startMs)!), `after ${new Date(startMs).toISOString()}`).toEqual(wanted);
    }
  }

  test('changes its clocks twice', () => expect(changes).toHaveLength(2));

  test.each(['00:00', '00:30', '01:30', '02:00', '02:15', '03:00', '10:00', '23:30'])(
    'a daily run at %s starts once a day, when the clock first reaches that time',
    (time) => {
      for (const dayMs of changes) {
        const reached = around(dayMs)
          .filter((atMs) => timeAt(atMs) >= time)
          .reverse();
        const firstOfDay = new Map(reached.map((atMs) => [format.format(atMs).slice(0, 10), atMs]));
        expectTimes({ cron: `${time.slice(3)} ${time.slice(0, 2)} * * *` }, dayMs, [...firstOfDay.values()].reverse());
      }
    },
  );

  test.each([
    ['00:00', '24:00'],
    ['01:15', '02:30'],
    ['09:00', '17:00'],
    ['23:00', '23:30'],
  ])('a run each quarter of an hour keeps its pace from %s to %s', (from, to) => {
    const workingHours = { days: ['fri', 'sat', 'sun', 'mon', 'tue'], from, to };
    for (const dayMs of changes) {
      const open = around(dayMs).filter((atMs) => from <= timeAt(atMs) && timeAt(atMs) < to);
      expectTimes({ cron: '*/15 * * * *', workingHours }, dayMs, open);
    }
  });
});
