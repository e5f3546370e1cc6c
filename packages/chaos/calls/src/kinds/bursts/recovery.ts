import { isError } from '../../instruments/effects/status.ts';
import { type Entry, NotServed, type Reply, type State } from '../../instruments/harness/entry.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Context } from '../attempts/context.ts';

/** Resolves with the last reply where no plain request is accepted in time. A rate limit may last for hours, and gets only a moment. */
export async function untilServed(context: Context, entry: Entry, used: State, withinMs: number) {
  const { recorder, processes } = context;
  for (const beganMs = recorder.nowMs; ;) {
    await processes.revive();
    const sentAfterMs = recorder.nowMs - beganMs;
    const reply = await sendPlain(context, entry, used);
    if (reply.outcome === 'accepted') return undefined;
    const waitedMs = reply.meaning === 'timeout' ? recorder.nowMs - beganMs : sentAfterMs;
    if (waitedMs >= (isError(reply) ? withinMs : WAITS.recovery.rateLimitMs)) return reply;
    recorder.tellWait('the application to serve again after a burst (promises.within)', waitedMs, withinMs);
    await recorder.listen('recovery', Math.max(WAITS.recovery.pauseMs, sentAfterMs / 10));
  }
}

async function sendPlain({ recorder, requester }: Context, entry: Entry, used: State): Promise<Reply> {
  // A rewind may restart the server, and so hide the damage. A duplicate needs none, but may fail over the rows that it finds.
  if (entry.origin.isRewound) {
    await recorder.begin();
    const reply = await requester.send(() => entry.invoke(used, 0));
    if (reply.meaning === 'timeout') return reply;
    await requester.rest(entry.effect === 'read' ? [] : [reply]);
    if (isError(reply) && recorder.trace.length === 0) return reply;
  }
  try {
    const reply = await (await requester.fresh(entry))();
    await requester.rest(entry.effect === 'read' ? [] : [reply]);
    return reply;
  } catch (thrown) {
    if (thrown instanceof NotServed) return thrown.reply;
    throw thrown;
  }
}

/** Clears a limit or a broken pool for the later cases. A count in a store outlasts a restart. */
export async function restoreService(context: Context, entry: Entry, used: State): Promise<void> {
  await context.processes.restartAll();
  if ((await sendPlain(context, entry, used)).outcome !== 'accepted') await context.verifier.startAnew();
}
