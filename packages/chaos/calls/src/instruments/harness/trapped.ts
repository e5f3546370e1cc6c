import type { Trap } from '@qflow/core';
import type { Call } from '../trace/call.ts';
import { WAITS } from '../trace/waits.ts';
import type { Reply } from './entry.ts';
import type { Instruments } from './instruments.ts';

/** Waits until the trap has caught its call. Where that does not come, it removes the trap and resolves with false. */
export async function untilTrapped(
  { recorder, requester }: Instruments,
  point: Call,
  request: Promise<Reply>,
): Promise<boolean> {
  let lateMs = Number.POSITIVE_INFINITY;
  const responded = request.then(async ({ entry }) => {
    recorder.touch();
    lateMs = point.isOfJob
      ? WAITS.call.ofJobMs + Math.max(recorder.background.periodMs([point]), (await requester.profileOf(entry)).quietMs)
      : WAITS.call.ms;
  });
  responded.catch(() => undefined);
  await recorder.until(
    'call',
    () => recorder.trapped !== undefined || recorder.quietMs > lateMs,
    requester.timeoutMs + requester.withinMs,
  );
  if (recorder.trapped !== undefined) return true;
  await recorder.tap.release('deliver');
  await responded;
  return false;
}

/** Begins a trace with a request and a trap. A timer is caught after the response, when it has the request's work to do. */
export async function sendIntoTrap(
  instruments: Instruments,
  point: Call,
  action: Trap['action'],
  send: () => Promise<Reply>,
) {
  const { recorder } = instruments;
  await recorder.begin(point.isOfTimer ? undefined : point, action);
  const request = send();
  if (point.isOfTimer) await request.then(() => recorder.aim(point, action));
  return { request, isTrapped: await untilTrapped(instruments, point, request) };
}
