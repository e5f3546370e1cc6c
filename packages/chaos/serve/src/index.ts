export { type Access, hostnameOf, inUrl } from './http/guard.ts';
export { httpServer } from './http/server.ts';
export { describeSchedule } from './schedules/describe.ts';
export type { Host } from './serve/context.ts';
export { realHost } from './serve/host.ts';
export { openService, type Service } from './serve/service.ts';
export type { Setup } from './serve/setup.ts';
export { describeEntry } from './state/audit-log.ts';
export { lockResults, untilLastRunHasEnded } from './state/results-folder.ts';
