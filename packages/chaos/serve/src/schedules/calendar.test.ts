import { scheduleSchema } from '@qflow/runner/schedules';
import { expect, test } from 'vitest';
import { localTime, nextTime, nextTimes } from './calendar.ts';

const timing = (cron: string, more: object = {}) =>
  scheduleSchema.parse({ name: 'a', cron, timeZone: 'Europe/Berlin', ...more });

/** As `MM-DD hh:mm+offset`. */
function times(cron: string, after: string, count: number, more: object = {}): string {
  const schedule = timing(cron, more);
  const found = nextTimes(schedule, Date.parse(after), count);
  return found.map((atMs) => localTime(atMs, schedule.timeZone).slice(9).replace(':00 ', '')).join(', ');
}

test.each([
  ['a daily time keeps its hour in spring', '0 10 * * *', '2027-03-27', '03-27 10:00+01:00, 03-28 10:00+02:00'],
  ['a daily time keeps its hour in autumn', '0 10 * * *', '2027-10-30', '10-30 10:00+02:00, 10-31 10:00+01:00'],
  ['a skipped time runs when the gap ends', '30 2 * * *', '2027-03-28', '03-28 03:00+02:00, 03-29 02:30+02:00'],
  ['a repeated time runs once', '30 2 * * *', '2027-10-31', '10-31 02:30+02:00, 11-01 02:30+01:00'],
  ['a restart in the repeated hour does not repeat it', '30 2 * * *', '2027-10-31T01:10Z', '11-01 02:30+01:00'],
  ['an hourly run stays hourly in spring', '15 * * * *', '2027-03-28', '03-28 01:15+01:00, 03-28 03:15+02:00'],
  ['an hourly run stays hourly in autumn', '15 * * * *', '2027-10-31', '10-31 02:15+02:00, 10-31 02:15+01:00'],
])('%s', (_, cron, after, expected) => {
  expect(times(cron, after, expected.split(', ').length)).toBe(expected);
});

test('working hours include their start, and exclude their end and the weekend', () => {
  const workingHours = { from: '09:00', to: '17:00' };

  expect(times('0 * * * *', '2027-03-26T14:30Z', 2, { workingHours })).toBe('03-26 16:00+01:00, 03-29 09:00+02:00');
});

test('working hours open on time on the days on which the clocks change', () => {
  const workingHours = { days: ['sun'], from: '09:00', to: '17:00' };

  expect(times('* * * * * *', '2027-03-27', 1, { workingHours })).toBe('03-28 09:00+02:00');
  expect(times('* * * * * *', '2027-10-30', 1, { workingHours })).toBe('10-31 09:00+01:00');
});

test('a night belongs to the day on which it begins', () => {
  const workingHours = { days: ['sat'], from: '23:00', to: '01:00' };

  expect(times('0 * * * *', '2027-01-01', 3, { workingHours })).toBe(
    '01-02 23:00+01:00, 01-03 00:00+01:00, 01-09 23:00+01:00',
  );
});

test('blackouts are local dates, and a range includes both ends', () => {
  const more = { timeZone: 'America/St_Johns', blackout: ['2027-01-02', '2027-01-04..2027-01-06'] };

  expect(times('0 23 * * *', '2027-01-01T12:00Z', 3, more)).toBe(
    '01-01 23:00-03:30, 01-03 23:00-03:30, 01-07 23:00-03:30',
  );
});

test('a date that does not exist has no next time', () => {
  expect(nextTime(timing('0 0 30 2 *'), Date.parse('2027-01-01'))).toBeNull();
});
