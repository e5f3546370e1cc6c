// For small child programs and threads: this entry loads no library and no other package, so they start at once.
export { hostClock } from '../machine/clock.ts';
export { isLoopback } from '../machine/loopback.ts';
export { serialQueue } from './serial-queue.ts';
export { respond, serve } from './serve.ts';
export { tried, unless } from './unless.ts';
export { until } from './until.ts';
