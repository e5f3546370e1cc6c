import type { Background } from '../trace/background.ts';
import { type Call, commonTo, findsNoMore, isSame, keyOf } from '../trace/call.ts';
import { WAITS } from '../trace/waits.ts';
import type { Reply } from './entry.ts';

/** One use of an operation, with the calls that have followed it. */
export interface TimedReply {
  readonly reply: Reply;
  readonly calls: readonly Call[];
  readonly tookMs: number;
  readonly respondedMs: number;
}

/** How an operation behaves without a fault. */
export interface Profile extends Pick<TimedReply, 'calls' | 'tookMs'> {
  readonly callsOfJobs: readonly Call[];
  /** The calls among them that tell when its jobs are done. */
  readonly jobs: readonly Call[];
  /** The call with which a timer finds its job. */
  readonly poll?: Call | undefined;
  /** The longest silence before a call of a job, with a margin. */
  readonly quietMs: number;
}

export const profileWithoutJobs = (
  { calls, tookMs }: Pick<TimedReply, 'calls' | 'tookMs'>,
  quietMs: number = WAITS.silence.ms,
): Profile => ({ calls, tookMs, callsOfJobs: [], jobs: [], quietMs });

export const isJob = ({ isOfJob, isDurable }: Call): boolean => isOfJob && isDurable;

/** Leaves out the calls that have only fallen into the wait for a slow timer, such as the flush of a buffer. */
export function causedIn(trace: readonly Call[], respondedMs: number, listensMs: number): readonly Call[] {
  let lastMs = respondedMs;
  return trace.filter(({ isPoll, cause, startNs, endNs }) => {
    const isCaused = isPoll || cause !== undefined || startNs / 1e6 - lastMs <= listensMs;
    if (isCaused) lastMs = Math.max(lastMs, endNs! / 1e6);
    return isCaused;
  });
}

/** @param lateMs the time that a read has needed to show the write, with a margin */
export function profileWithJobs(
  all: readonly TimedReply[],
  lateMs: number,
  background: Background,
): Profile & TimedReply {
  const common = commonTo(all.map(({ calls }) => calls));
  const callsOfJobs = common.filter(({ isOfJob }) => isOfJob);
  const jobs = callsOfJobs.filter(isJob);
  const last = all.at(-1)!;
  if (jobs.length === 0) return { ...last, callsOfJobs: [], jobs, quietMs: Math.max(lateMs, WAITS.silence.withJobsMs) };
  const gapsMs = all.flatMap(({ calls, respondedMs }) =>
    calls
      .filter((call) => common.some((one) => isSame(one, call)))
      .map(({ endNs }, at, own) => endNs! / 1e6 - Math.max(respondedMs, (own[at - 1]?.endNs ?? 0) / 1e6)),
  );
  const first = callsOfJobs.find(({ kind }) => kind !== 'begin')!;
  const isCaused = all.every(({ calls }) => calls.some((call) => isSame(call, first) && call.cause !== undefined));
  // A worker that a blocking call has woken does not wait for its next poll.
  const isWoken = last.calls.some(({ isBlocking }) => isBlocking);
  const poll = isWoken ? undefined : isCaused ? first.cause : first.isPoll ? first : undefined;
  const periodMs = isWoken ? 0 : background.periodMs([...callsOfJobs, ...(poll ? [poll] : [])]);
  // One poll may fetch several jobs, and a worker asks its queue as often as it likes. So only the other calls can be counted.
  const counted = jobs.filter(
    (job) => !job.isPoll && !last.calls.some((call) => keyOf(call) === keyOf(job) && findsNoMore(call)),
  );
  return {
    ...last,
    callsOfJobs,
    jobs: counted.length > 0 ? counted : jobs,
    poll: poll && { ...poll, occurrence: 1, isOfTimer: true },
    quietMs: Math.max(lateMs, 1.5 * Math.max(periodMs, ...gapsMs) + WAITS.silence.withJobsMs),
  };
}
