export { minutesOf, type Schedule, scheduleSchema, weekdays } from './schedules.ts';
