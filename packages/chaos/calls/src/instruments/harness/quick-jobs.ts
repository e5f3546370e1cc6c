import { type Call, countOf, keyOf } from '../trace/call.ts';
import type { Recorder } from '../trace/recorder.ts';
import { WAITS } from '../trace/waits.ts';
import type { Deferral } from './deferral.ts';
import type { Reply } from './entry.ts';
import type { Profile } from './profile.ts';

/** So many of the last calls before a response are tried. */
const MOST_CALLS = 4;

/**
 * A job inside the server may begin before the response has arrived, so time cannot tell its first calls from those of the request.
 * A hold can: the response does not wait for a job.
 * @param fresh makes an item, and gives the function that sends the request for it
 */
export async function learnQuickJobs(
  recorder: Recorder,
  deferral: Deferral,
  profile: Profile,
  fresh: () => Promise<() => Promise<Reply>>,
): Promise<void> {
  const inServer = profile.callsOfJobs.filter(({ from }) => recorder.serviceOf(from).role !== 'worker');
  if (inServer.length === 0 || profile.poll !== undefined) return;
  const note = (call: Call, own: readonly Call[], after: Call) =>
    recorder.quickJobs.set(keyOf(call), { ofRequest: countOf(call, own), after });
  const delivery = inServer.find(({ isBlocking }) => isBlocking);
  if (delivery !== undefined) {
    await deferral.send({ point: delivery, action: 'hold' }, profile, await fresh());
    await recorder.rest(0);
    const own = [...recorder.trace];
    await deferral.finish();
    for (const call of recorder.trace.slice(own.length)) note(call, own, delivery);
    return;
  }
  const own = profile.calls.filter(({ isOfJob }) => !isOfJob);
  // The first call that has followed the response may precede it next time.
  const detached = inServer.slice(0, 1);
  for (const last of own.toReversed()) {
    if (detached.length > MOST_CALLS || last.isOneWay) break;
    if (!(await respondsWithout(recorder, profile, last, await fresh()))) break;
    detached.push(...own.splice(-1));
  }
  const cause = own.findLast(({ isDurable }) => isDurable) ?? own.at(-1);
  if (cause !== undefined) for (const call of detached) note(call, own, cause);
}

async function respondsWithout(
  recorder: Recorder,
  { tookMs, quietMs }: Profile,
  call: Call,
  send: () => Promise<Reply>,
): Promise<boolean> {
  await recorder.aim(call, 'hold-request');
  let reply: Reply | undefined;
  const request = send().then((one) => (reply = one));
  request.catch(() => undefined);
  const responds = await recorder.until(
    'hold',
    () => reply?.outcome === 'accepted' && recorder.trapped,
    2 * tookMs + WAITS.silence.withJobsMs,
  );
  await recorder.tap.release('deliver');
  await request;
  recorder.touch();
  await recorder.rest(quietMs);
  return responds;
}
