import type { Quota } from '../../cases/case.ts';
import { brief } from '../../instruments/trace/call.ts';
import type { Timer } from '../../instruments/trace/timers.ts';

/** The time that one entry may take. */
export interface Budget {
  /** Cases have the priority of `whenBrief`. */
  readonly isBrief: boolean;
  /** The run listens again for timers of several seconds. */
  readonly awaitsSlowTimers: boolean;
  /** A wrong state gets all the time for its repair, also where no worker takes the entry up. */
  readonly awaitsRepairs: boolean;
  /** Without a cache, reads only grade a difference of the stores. So they wait until a case has one. */
  readonly sparesReads: boolean;
  /** From this time for a start on, only the fewest cases take one. */
  readonly slowStartMs: number;
  /** From this time on a first use gets no case, since each of its references and cases takes a start. */
  readonly tooSlowStartMs?: number;
}

/** A framework makes a hundred calls for one request, and a test suite has a hundred endpoints. Those get `brief`. */
export const budgets = {
  thorough: { isBrief: false, awaitsSlowTimers: true, awaitsRepairs: true, sparesReads: false, slowStartMs: 8_000 },
  brief: {
    isBrief: true,
    awaitsSlowTimers: false,
    awaitsRepairs: false,
    sparesReads: true,
    slowStartMs: 0,
    tooSlowStartMs: 4_000,
  },
} as const satisfies Record<string, Budget>;

/** The time for the cases of one timer in one experiment, each of which waits for about two ticks. */
const TIMER_MS = 40_000;
export const MOST_STARTS = { usual: 12, slow: 3 };
export const WHOLE_START = 'each case takes a whole start; --all-cases runs them all';

export const quotaOfTimer = (noun: string, { periodMs, calls }: Timer): Quota => ({
  of: `${noun} of the timer of "${brief(calls[0])}"`,
  most: Math.ceil(TIMER_MS / (2 * Math.max(periodMs, 500))),
  why: `each waits for ticks of ${(periodMs / 1_000).toFixed(1)} s; --all-cases runs them`,
});

export const quotaOfStarts = (subject: string, startMs: number, { slowStartMs }: Budget): Quota => ({
  of: `cases of ${subject}`,
  most: MOST_STARTS[startMs > slowStartMs ? 'slow' : 'usual'],
  why: WHOLE_START,
});
