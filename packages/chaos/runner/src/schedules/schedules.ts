import * as z from 'zod';

/** In the order of `Date.getDay()`. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const wantedTime = "must be a time of day, such as '09:00'";
const wantedDates = 'must be a date such as 2030-12-24, or a range such as 2030-12-24..2031-01-02';

const workingHours = z
  .strictObject({
    days: z.array(z.enum(weekdays)).min(1).default(['mon', 'tue', 'wed', 'thu', 'fri']),
    from: z.string(wantedTime).regex(/^([01]?\d|2[0-3]):[0-5]\d$/, wantedTime),
    to: z.string(wantedTime).regex(/^(([01]?\d|2[0-3]):[0-5]\d|24:00)$/, wantedTime),
  })
  .refine(({ from, to }) => minutesOf(from) !== minutesOf(to), "is empty; a whole day is from '00:00' to '24:00'");

export const minutesOf = (time: string): number => Number(time.slice(0, -3)) * 60 + Number(time.slice(-2));

function isDateRange(text: string): boolean {
  const dates = text.split('..');
  return dates.length <= 2 && dates.every((date) => z.regexes.date.test(date)) && dates[0]! <= dates.at(-1)!;
}

function isTimeZone(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone });
    return true;
  } catch {
    return false;
  }
}

export const scheduleSchema = z.strictObject({
  name: z.string().regex(/^[a-z][a-z0-9-]{0,62}$/, 'must be a name in lower case, such as weekday-mornings'),
  cron: z
    .string()
    .max(200)
    .describe('Minute, hour, day of month, month, day of week. A sixth field in front is seconds.'),
  timeZone: z.string().refine(isTimeZone, 'must be an IANA time zone, such as Europe/Berlin').default('UTC'),
  workingHours: workingHours.optional().describe('Runs start only within these hours.'),
  blackout: z
    .array(z.string(wantedDates).refine(isDateRange, wantedDates))
    .max(1_000)
    .default([])
    .describe('Dates, or ranges FIRST..LAST, on which no run starts.'),
  experiments: z.array(z.string()).min(1).optional().describe('Experiments or suites of this file. Default: all.'),
  pick: z.int().min(1).optional().describe('Each run takes so many of the experiments, at random. Default: all.'),
});

export const schedulesSchema = z
  .array(scheduleSchema)
  .max(100)
  .superRefine((schedules, context) => {
    const repeated = schedules.findIndex(({ name }, at) => schedules.findIndex((one) => one.name === name) < at);
    if (repeated >= 0) context.addIssue({ code: 'custom', path: [repeated, 'name'], message: 'is used twice' });
  })
  .describe('When "qflow-chaos serve" starts runs.');

/** A schedule with its defaults, and with suites resolved to experiments. */
export type Schedule = z.output<typeof scheduleSchema> & { readonly experiments: string[] };
