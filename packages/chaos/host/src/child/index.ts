// For small child programs and threads: this entry loads no library and no other package, so they start at once.
export { hostClock } from '../machine/clock.ts';
export { isLoopback } from '../machine/loopback.ts';
export { respond, serve } from './serve.ts';
export { until } from './until.ts';
