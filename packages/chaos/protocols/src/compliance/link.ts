// The real server of the current suite, behind a tapped link.
import { createHash, type Hash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import type { TracedCall, Trap } from '@qflow/core';
import { tappedLink } from '@qflow/environments/testing';
import { beforeAll, beforeEach, expect, onTestFinished, vi } from 'vitest';
import { host, type Server } from '../testing/servers.ts';

export let server: Server;
export let link: Awaited<ReturnType<typeof tappedLink>>;
export const ended: TracedCall[] = [];

export async function read() {
  const reading = await link.tap.read();
  ended.push(...reading.ended);
  return reading;
}
export const calls = () => read().then(() => ended.filter(({ kind }) => kind !== 'housekeeping'));
export const line = (call: TracedCall) =>
  [`${call.shape}:`, call.outcome, call.isEmpty && 'empty', call.isInTransaction && 'open', call.isDurable && 'durable']
    .filter(Boolean)
    .join(' ');
export const lines = async () => (await calls()).map(line);
const polling = { timeout: 20_000, interval: 5 };
export const until = <Value>(condition: () => Promise<Value>) => vi.waitUntil(condition, polling);
export const trapped = () => until(() => read().then((reading) => ended.find(({ id }) => id === reading.trapped)));
export const waiting = () => until(() => read().then(({ open, trapped }) => open.find(({ id }) => id === trapped)));
export const trap = (action: Trap['action'], shape: string, more: Partial<Trap> = {}) =>
  link.tap.set({ from: ['web'], to: ['db'], occurrence: 1, skipsEmpty: false, action, shape, ...more });

/** A relay that keeps a digest of each direction of each connection. `seen` covers the responses of all connections. */
export async function witness(port: number) {
  const seen = { back: createHash('sha1'), bytes: 0 };
  const connections: Hash[][] = [];
  const relay = createServer({ noDelay: true }, (caller) => {
    const [there, back] = [createHash('sha1'), createHash('sha1')];
    connections.push([there, back]);
    const next = connect({ port, host, noDelay: true }).on('error', () => caller.destroy());
    caller.on('error', () => next.destroy()).on('data', (bytes) => there.update(bytes));
    next.on('data', (bytes) => {
      back.update(bytes);
      seen.back.update(bytes);
      seen.bytes += bytes.length;
    });
    caller.pipe(next).pipe(caller);
  });
  await once(relay.listen(0, host), 'listening');
  onTestFinished(() => void relay.close());
  // TCP keeps no order between connections, and a driver may use several at once, as MongoDB's do for their heartbeats.
  const digests = () => connections.map((hashes) => hashes.map((hash) => hash.copy().digest('hex')).join()).sort();
  return { seen, digests, port: (relay.address() as AddressInfo).port };
}

/** Runs a client while a trap makes the proxy buffer each request, and compares the bytes on both sides. */
export async function unchanged(use: (port: number) => Promise<unknown>) {
  const [before, behind] = [await witness(link.port), await witness(server.port)];
  await link.links.lead(1, { host, port: behind.port });
  await trap('cut', 'no call');
  await use(before.port);
  await vi.waitFor(() => expect(before.digests()).toEqual(behind.digests()), polling);
  expect((await read()).open).toEqual([]);
}

/** Starts both for the enclosing suite. Each test begins without connections, calls or traps. */
export function withServer(start: () => Promise<Server>): void {
  beforeAll(async () => {
    server = await start();
    link = await tappedLink(server.port);
    return () => Promise.all([link.links.close(), server.stop()]);
  }, 120_000);
  beforeEach(async () => {
    await link.tap.release('lose');
    for (const callers of [['web'], []]) await link.tap.disconnect(callers);
    await link.links.lead(1, { host, port: server.port });
    await read();
    ended.length = 0;
  });
}
