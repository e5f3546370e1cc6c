import timers from 'node:timers';
import { callers } from '../hooks/callers.ts';
import { monotonicMs, setTimeout } from '../hooks/originals.ts';
import { wrap } from '../hooks/wrap.ts';
import { isInApplication, state } from '../pause/state.ts';
import { blockedMs, tell } from '../tool/channel.ts';

/** The runners, and the HTTP clients of tests. */
const WAITS_FOR_TEST =
  /^node:internal\/(test_runner\/test|abort_controller)|\/node_modules\/(jest-circus|jest-jasmine2|@vitest\/runner|mocha|superagent|axios|follow-redirects)\/|\/vitest\/dist\/chunks\/run\./;
/** Shorter timers are no timeouts, and too frequent for a look at the stack. */
const SHORTEST_MS = 101;

/** The time that the tool has taken from the tests, also by pauses in other processes. */
export const lostMs = (): number => tell('clock', {}).pausedMs + blockedMs() + state.overheadMs;

/** Stands still in a pause. */
export const testClockMs = (): number => -lostMs() + monotonicMs();

/** Counts no pause. The runner holds this very timer, so it is refreshed with the time that is left. */
export function setTestTimeout(callback: () => void, delayMs: number): NodeJS.Timeout {
  const fromMs = testClockMs();
  const timer = setTimeout(() => {
    const leftMs = state.isPaused ? delayMs : delayMs - (testClockMs() - fromMs);
    if (leftMs < 1) callback();
    else Object.assign(timer, { _idleTimeout: Math.ceil(leftMs) }).refresh();
  }, delayMs);
  return timer;
}

export function extendTimeouts(): void {
  wrap(timers, 'setTimeout', (start, args) => {
    const [callback, delayMs, ...rest] = args;
    const isTimeout = delayMs >= SHORTEST_MS && !isInApplication() && WAITS_FOR_TEST.test(callers(6)[0] ?? '');
    return isTimeout ? setTestTimeout(() => callback(...rest), delayMs) : start(...args);
  });
  globalThis.setTimeout = timers.setTimeout;
}
