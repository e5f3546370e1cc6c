import { randomUUID } from 'node:crypto';
import type { LinkProbe, ProbeRequest } from '@qflow/core';
import type { Sidecar } from './sidecars.ts';

/** A sidecar that waits for a core would delay all messages of a shorter probe alike. */
const LEAST_SPAN_MS = 75;

/** Measures one direction with datagrams between two sidecars, and tries a TCP connection after them. */
export async function probeLink(
  sender: Sidecar,
  receiver: Sidecar,
  address: string,
  { count, everyMs, bytes = 1, withinMs }: ProbeRequest,
): Promise<Omit<LinkProbe, 'from' | 'to'>> {
  const probe = {
    id: randomUUID(),
    address,
    count,
    everyMs: Math.max(everyMs, LEAST_SPAN_MS / count),
    bytes,
    withinMs,
  };
  await receiver.call('expectProbe', probe);
  await sender.call('sendProbe', probe);
  const [broken, arrivals] = await Promise.all([
    sender.call('isReset', { ...probe, withinMs: Math.min(withinMs, 200) }),
    receiver.call('collectProbe', probe),
  ]);
  const firsts = arrivals.filter(({ number }, index) => arrivals.findIndex((one) => one.number === number) === index);
  return {
    sent: count,
    arrived: firsts.length,
    broken,
    doubled: arrivals.length - firsts.length,
    overtaken: firsts.filter(({ number }, index) => firsts.slice(0, index).some((one) => one.number > number)).length,
    delaysMs: firsts
      .toSorted((one, other) => one.number - other.number)
      .map(({ tookMs }) => Math.max(0, tookMs - receiver.clockOffsetMs + sender.clockOffsetMs)),
  };
}
