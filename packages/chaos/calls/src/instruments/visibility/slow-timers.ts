import type { Instruments } from '../harness/instruments.ts';
import type { Reference } from '../harness/reference.ts';
import { callsOf } from '../harness/reference.ts';
import { brief, type Call, keyOf } from '../trace/call.ts';
import { meets } from '../trace/timers.ts';
import { WAITS } from '../trace/waits.ts';

export const SLOW_TIMER_ADVICE = 'shorten a slow timer for the test, or name its command under "commands"';

/** The calls between requests that write, or that look where this entry writes. */
function straysOf({ recorder, requester }: Instruments, plain: Reference): readonly Call[] {
  const calls = callsOf(plain);
  const usual = new Set([...requester.usualCalls, ...calls].map(keyOf));
  return recorder.background.strays.filter((call) => !usual.has(keyOf(call)) && (call.isDurable || meets(call, calls)));
}

/** The first listening lasts a second, so a slower timer shows only between later requests. Resolves with whether it has listened again. */
export async function listenForSlowTimers(instruments: Instruments, plain: Reference): Promise<boolean> {
  const { recorder, run, log } = instruments;
  const lastMs = Math.max(...straysOf(instruments, plain).map(({ startNs }) => startNs / 1e6));
  const leftMs = lastMs + WAITS.idle.slowTimerMs - recorder.nowMs;
  if (leftMs <= 0 || run.selection === 'quick' || !log.hasTimeToPlan('slow timers')) return false;
  await recorder.listenWhileIdle(WAITS.idle.ms + leftMs);
  return true;
}

export function listStrays(instruments: Instruments, plain: Reference): void {
  const [stray, ...others] = straysOf(instruments, plain);
  if (stray !== undefined)
    instruments.log.leaveOut(
      `"${brief(stray)}"${others.length > 0 ? ` and ${others.length} more calls` : ''} in the background`,
      `only the calls that follow each request, or come every 5 s or sooner, are held and failed; ${SLOW_TIMER_ADVICE}`,
    );
}
