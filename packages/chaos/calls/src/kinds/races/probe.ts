import { isError } from '../../instruments/effects/status.ts';
import { type Entry, NotServed, type Origin, type Reply, type State } from '../../instruments/harness/entry.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Context } from '../attempts/context.ts';
import { tentatively } from '../attempts/tentatively.ts';

/** One invocation, with the calls that it and its jobs have made. */
export interface Sent {
  readonly reply: Reply;
  readonly calls: readonly Call[];
}

export const hasWritten = ({ kind, outcome, isEmpty, mayWrite }: Call): boolean =>
  outcome === 'ok' && !isEmpty && (kind === 'write' || mayWrite === true);

/** A task, or a form that shows its errors, may be stopped by a check and still succeed. It then writes nothing. */
export const isStopped = ({ reply, calls }: Sent): boolean =>
  reply.outcome !== 'accepted' || !calls.some(({ isDurable, isEmpty }) => isDurable && !isEmpty);

/** Whether a check has stopped it on purpose. A call can only refuse by raising, and a rate limit need not be exact. */
export function isStoppedByCheck(sent: Sent): boolean {
  const { reply } = sent;
  const hasCrashed = reply.meaning === 'timeout' || (isError(reply) && reply.entry.kind !== 'call');
  return isStopped(sent) && !hasCrashed && !reply.isThrottled;
}

async function sendOnce({ recorder, requester, deferral, run }: Context, entry: Entry, state: State): Promise<Sent> {
  const { length: exits } = run.exits();
  await recorder.begin();
  // In another state object a task is a new message, and no second delivery.
  const reply = await requester.send(() => entry.invoke({ ...state }, 0));
  // A connection breaks before the exit of its server shows, and the next case would get the blame for that exit.
  const isBroken = reply.meaning === 'error' && reply.code === 0;
  if (isBroken) await recorder.until('exit', () => run.exits().length > exits, requester.timeoutMs);
  await requester.rest([reply], true);
  await deferral.finish();
  return { reply, calls: [...recorder.trace] };
}

/** Sends entries one after the other, until one is stopped. */
export function probe(context: Context, origin: Origin, entries: readonly Entry[]) {
  return tentatively(context, async () => {
    const all: Sent[] = [];
    const state = await origin.restore(entries);
    for (const entry of entries) {
      all.push(await sendOnce(context, entry, state));
      if (isStopped(all.at(-1)!)) break;
    }
    return all;
  });
}

/** The state after an entry has been accepted so many times. */
export function repeatedOrigin(context: Context, origin: Origin, entry: Entry, times: number): Origin {
  return {
    isRewound: true,
    async restore(entries) {
      const state = await origin.restore(entries);
      for (let time = 0; time < times; time++) {
        const { reply } = await sendOnce(context, entry, state);
        if (reply.outcome !== 'accepted') throw new NotServed(reply);
      }
      context.stores.forgetSent();
      return state;
    },
  };
}
