import { callSteps, requestStep, responseStep, type Step } from '../../cases/steps.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import { type Call, countOf, keyOf } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { MidJob } from '../../judge/record.ts';
import { type Hold, writtenBy } from './holds.ts';
import type { Orders } from './orders.ts';
import { retryAfterRace } from './retries.ts';

/** So many more calls of one shape than usual are attempts at a lock. */
const SPINS = 3;

const waits = {
  lock: 'waits for a lock',
  connection: 'waits on the same connection',
  process: 'waits inside the server',
  time: 'has not ended yet',
} as const;

export interface Interleaving {
  readonly steps: readonly Step[];
  /** Why the other request did not end during the hold. */
  readonly wait: keyof typeof waits | undefined;
  readonly midJob?: MidJob | undefined;
}

/**
 * Forces one interleaving of two requests. Resolves with null where the held request does not make the call.
 *
 * 1. The proxy holds back the response to one call of A, such as `select balance`.
 * 2. B runs until it ends, or until it waits, as for a lock that A holds.
 * 3. The proxy releases A, which goes on with a balance that may now be stale.
 */
export async function interleave(
  context: Sampling,
  execution: Execution,
  orders: Orders,
  hold: Hold,
): Promise<Interleaving | null> {
  const { recorder, sampler } = context;
  const { entries, calls } = orders;
  const { held, point, action } = hold;
  const other = held === 0 ? 1 : 0;
  const { request: first, isTrapped } = await sendIntoTrap(context, point, action, () =>
    execution.sendWithoutRetries(held),
  );
  if (!isTrapped) return null;
  if (entries[other].follows) await first;
  const stored = async () => sampler.linesOf(await execution.observeStores());
  const commits = recorder.trace.filter(({ isOfJob, isDurable }) => point.isOfJob && isOfJob && isDurable);
  const atHold = commits.length === 0 ? [] : await stored();
  const isMidJob = atHold.some(({ fact }) => commits.some((call) => isWrittenBy(fact, call)));
  const heldAt = recorder.trace.length;
  const hasResponded = execution.replies[held] !== undefined;

  const both = Promise.all([first, execution.sendWithoutRetries(other)]);
  both.catch(() => undefined);
  const wait = await untilEndedOrWaiting(context, execution, orders, hold, heldAt);
  const midJob = isMidJob ? { atHold, atRelease: await stored() } : undefined;
  const releasedAt = recorder.trace.length;
  const waiting = recorder.pending;
  await recorder.tap.release('deliver');
  const [ofHeld, ofOther] = await both;
  recorder.touch();
  await execution.rest();

  // A statement whose commit was held has ended only now, and is drawn where it ran.
  const early = action === 'hold-commit' ? [recorder.trapped!] : [];
  const trace = recorder.trace.filter((call) => !early.includes(call));
  const lanes = new Map<Call, 0 | 1>(trace.slice(0, releasedAt).map((call, at) => [call, at < heldAt ? held : other]));
  for (const call of trace.slice(releasedAt)) {
    const previous = [...lanes.keys()].findLast(({ connection }) => connection === call.connection);
    const usual = calls[held].filter((one) => keyOf(one) === keyOf(call)).length;
    const made = [...lanes].filter(([one, lane]) => lane === held && keyOf(one) === keyOf(call)).length;
    // Both requests run now. A transaction keeps to its request, and otherwise the one that was ahead still is.
    const isOfOther =
      waiting.some(({ id }) => id === call.id) || ((wait !== undefined || call.isPoll) && made >= usual);
    lanes.set(call, previous?.isInTransaction ? lanes.get(previous)! : isOfOther ? other : held);
  }
  const written = writtenBy(calls.flat());
  const matters = (call: Call): boolean =>
    call === recorder.trapped || call.touches.some((table) => written.has(table));
  const stepsOf = (from: number, to?: number) => callSteps(trace.slice(from, to), (call) => lanes.get(call)!, matters);
  const { words } = execution;
  const heldResponse = responseStep(held, ofHeld, words);
  const otherResponse = responseStep(other, ofOther, words);
  const steps: readonly Step[] = [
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
    ...(await retryAfterRace(context, execution)),
  ];
  return { steps, wait, midJob };
}

async function untilEndedOrWaiting(
  { recorder, stores, requester }: Sampling,
  { replies }: Execution,
  { entries, calls }: Orders,
  { held, point }: Hold,
  heldAt: number,
): Promise<Interleaving['wait']> {
  const other = 1 - held;
  const { tookMs, quietMs, jobs } = await requester.profileOf(entries[other]!);
  let wait: Interleaving['wait'];
  await recorder.until(
    'hold',
    async () => {
      const made = recorder.trace.slice(heldAt);
      const reply = replies[other];
      if (reply !== undefined) {
        const isDone = jobs.length > 0 && reply.entry.effect !== 'read' && requester.areJobsDone([reply], made);
        return !point.isOfJob || isDone || recorder.quietMs >= quietMs || (await stores.hasLockWait());
      }
      const last = made.at(-1);
      if (recorder.reading.isQueuedBehind) wait = 'connection';
      else if (recorder.quietMs > WAITS.hold.stalledMs + 2 * tookMs) wait = 'process';
      else if (last !== undefined && countOf(last, made) > countOf(last, calls[other]!) + SPINS) wait = 'lock';
      else if (recorder.pending.length > 0 && (await stores.hasLockWait())) wait = 'lock';
      return wait !== undefined;
    },
    WAITS.hold.mostMs + 2 * tookMs,
  );
  // The last calls of a response may have ended after the last reading.
  await recorder.rest(0);
  return replies[other] === undefined ? (wait ?? 'time') : undefined;
}
