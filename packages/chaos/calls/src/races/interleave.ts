import type { CaseStep } from '@qflow/core';
import { callSteps, requestStep, responseStep } from '../cases/steps.ts';
import { isWrittenBy } from '../effects/roles.ts';
import type { Gate } from '../harness/deferral.ts';
import type { Execution } from '../harness/execution.ts';
import type { Harness } from '../harness/harness.ts';
import { sendIntoTrap } from '../harness/trapped.ts';
import { countOf, keyOf, type Point } from '../trace/point.ts';
import type { MidJob } from './mid-job.ts';
import type { Pair } from './pairs.ts';

/** A request that neither responds nor calls for so long waits for something inside its process. */
export const STALLED_MS = 600;
/** Longer holds would run into the application's own timeouts, and outlast its leases. */
export const LONGEST_HOLD_MS = 2_000;
/** So many more calls of one shape than usual are attempts at a lock. */
const SPINS = 3;

const waits = {
  lock: 'waits for a lock',
  connection: 'waits on the same connection',
  process: 'waits inside the server',
  time: 'has not ended yet',
} as const;

export interface Schedule {
  readonly pair: Pair;
  /** The request that is held after `point`. */
  readonly held: 0 | 1;
  readonly point: Point;
  /** `hold-commit`: the statement has run, and its implicit commit waits. */
  readonly action: 'hold' | 'hold-commit';
  /** The first request has ended, and its job waits here. That job then runs in place of a request. */
  readonly gate?: Gate;
  /** The calls of each request when it runs first. */
  readonly calls: readonly (readonly Point[])[];
}

export interface Interleaving {
  readonly steps: readonly CaseStep[];
  /** Why the other request did not end during the hold. */
  readonly wait: keyof typeof waits | undefined;
  readonly midJob?: MidJob | undefined;
}

/** Holds one request after a call, runs the other until it ends or waits, and releases the first. Null: the call was not made. */
export async function interleave(
  harness: Harness,
  execution: Execution,
  schedule: Schedule,
): Promise<Interleaving | null> {
  const { recorder } = harness;
  const { pair, held, point, calls } = schedule;
  const other = held === 0 ? 1 : 0;
  const { request: first, isTrapped } = await sendIntoTrap(harness, point, schedule.action, () => execution.send(held));
  if (!isTrapped) return null;
  if (pair.requests[other]!.follows) await first;
  const stored = async () => harness.linesOf(await execution.observeStores());
  const commits = recorder.trace.filter(({ isOfJob, isDurable }) => point.isOfJob && isOfJob && isDurable);
  const atHold = commits.length === 0 ? [] : await stored();
  const isMidJob = atHold.some(({ fact }) => commits.some((call) => isWrittenBy(fact, call)));
  const heldAt = recorder.trace.length;
  const hasResponded = execution.replies[held] !== undefined;

  const both = Promise.all([first, execution.send(other)]);
  both.catch(() => undefined);
  const wait = await untilEndedOrWaiting(harness, execution, schedule, heldAt);
  const midJob = isMidJob ? { atHold, atRelease: await stored() } : undefined;
  const releasedAt = recorder.trace.length;
  const waiting = recorder.pending;
  await recorder.tap.release('deliver');
  const [ofHeld, ofOther] = await both;
  recorder.touch();
  await execution.rest();

  // A statement whose commit was held has ended only now, and is drawn where it ran.
  const early = schedule.action === 'hold-commit' ? [recorder.trapped!] : [];
  const trace = recorder.trace.filter((call) => !early.includes(call));
  const lanes = new Map<Point, 0 | 1>(trace.slice(0, releasedAt).map((call, at) => [call, at < heldAt ? held : other]));
  for (const call of trace.slice(releasedAt)) {
    const previous = [...lanes.keys()].findLast(({ connection }) => connection === call.connection);
    const usual = calls[held]!.filter((one) => keyOf(one) === keyOf(call)).length;
    const made = [...lanes].filter(([one, lane]) => lane === held && keyOf(one) === keyOf(call)).length;
    // Both requests run now. A transaction keeps to its request, and otherwise the one that was ahead still is.
    const isOfOther =
      waiting.some(({ id }) => id === call.id) || ((wait !== undefined || call.isPoll) && made >= usual);
    lanes.set(call, previous?.isInTransaction ? lanes.get(previous)! : isOfOther ? other : held);
  }
  const written = new Set(calls.flat().flatMap(({ writes }) => writes));
  const matters = (call: Point): boolean =>
    call === recorder.trapped || call.touches.some((table) => written.has(table));
  const stepsOf = (from: number, to?: number) => callSteps(trace.slice(from, to), (call) => lanes.get(call)!, matters);
  const { words } = execution;
  const [heldResponse, otherResponse] = [responseStep(held, ofHeld, words), responseStep(other, ofOther, words)];
  const steps: readonly CaseStep[] = [
    requestStep(held, ofHeld, words),
    ...stepsOf(0, heldAt),
    ...callSteps(early, () => held, matters),
    {
      lane: held,
      kind: 'fault',
      text: `${point.isOfJob ? `${point.caller} is ` : ''}held${early.length > 0 ? ' before its commit' : ''}`,
    },
    ...(hasResponded ? [heldResponse] : []),
    requestStep(other, ofOther, words),
    ...stepsOf(heldAt, releasedAt),
    wait === undefined ? otherResponse : { lane: other, kind: 'note', text: waits[wait] },
    { lane: held, kind: 'fault', text: 'released' },
    ...stepsOf(releasedAt),
    ...(hasResponded ? [] : [heldResponse]),
    ...(wait === undefined ? [] : [otherResponse]),
  ];
  return { steps, wait, midJob };
}

async function untilEndedOrWaiting(
  { recorder, stores, requester }: Harness,
  { replies }: Execution,
  { pair, held, point, calls }: Schedule,
  heldAt: number,
): Promise<Interleaving['wait']> {
  const other = 1 - held;
  const { tookMs, quietMs, jobs } = await requester.profileOf(pair.requests[other]!.operation);
  let wait: Interleaving['wait'];
  await recorder.until(
    async () => {
      const [made, reply] = [recorder.trace.slice(heldAt), replies[other]];
      if (reply !== undefined) {
        const isDone = jobs.length > 0 && !pair.requests[other]!.isRead && requester.areJobsDone([reply], made);
        return !point.isOfJob || isDone || recorder.quietMs >= quietMs || (await stores.hasLockWait());
      }
      const last = made.at(-1);
      if (recorder.reading.isQueuedBehind) wait = 'connection';
      else if (recorder.quietMs > STALLED_MS + 2 * tookMs) wait = 'process';
      else if (last !== undefined && countOf(last, made) > countOf(last, calls[other]!) + SPINS) wait = 'lock';
      else if (recorder.pending.length > 0 && (await stores.hasLockWait())) wait = 'lock';
      return wait !== undefined;
    },
    LONGEST_HOLD_MS + 2 * tookMs,
  );
  // The last calls of a response may have ended after the last reading.
  await recorder.rest(0);
  return replies[other] === undefined ? (wait ?? 'time') : undefined;
}
