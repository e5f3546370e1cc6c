import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { hostClock, until } from '@qflow/host/child';
import { PROBE_PORT } from './kernel.ts';

/** A message of a probe, in the order of arrival. `tookMs` includes the difference between the clocks of both ends. */
export interface Arrival {
  readonly number: number;
  readonly tookMs: number;
}

export interface Probe {
  /** Random, and known to both ends alone. */
  readonly id: string;
  readonly address: string;
  readonly count: number;
  readonly everyMs: number;
  readonly bytes: number;
  readonly withinMs: number;
}

const DATAGRAM_BYTES = 1_200;
const expected = new Map<string, Arrival[]>();
const socket = createSocket('udp4', (datagram) => {
  const [id = '', number, sentMs] = datagram.toString('latin1', 0, 100).split(' ');
  expected.get(id)?.push({ number: Number(number), tookMs: monotonicMs() - Number(sentMs) });
});

export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** Fails where another sidecar is at work in this network. Both ports ignore all but an announced probe. */
export async function listenForProbes(): Promise<void> {
  await once(socket.bind(PROBE_PORT), 'listening');
  const server = createServer((connection) => {
    connection.on('error', () => undefined).setTimeout(5_000, () => connection.destroy());
    connection.once('data', (id) => connection.end(expected.get(`${id}`)?.push({ number: 0, tookMs: 0 }) ? id : ''));
  });
  await once(server.listen(PROBE_PORT, '0.0.0.0'), 'listening');
}

export const probeMethods = {
  expectProbe: ({ id }: Probe): void => void expected.set(id, []),

  async sendProbe({ id, address, count, everyMs, bytes }: Probe): Promise<void> {
    for (let number = 0; number < count; number++) {
      if (number > 0) await sleep(everyMs);
      const header = `${id} ${number} ${monotonicMs()} .`;
      // A large message has arrived with its last datagram.
      for (let left = bytes; left > 0; left -= DATAGRAM_BYTES) {
        const text = left > DATAGRAM_BYTES ? ''.padEnd(DATAGRAM_BYTES) : header.padEnd(left);
        await new Promise((sent) => socket.send(text, PROBE_PORT, address, sent));
      }
    }
  },

  async collectProbe({ id, count, withinMs }: Probe): Promise<readonly Arrival[]> {
    const arrivals = expected.get(id) ?? [];
    const isComplete = (): boolean => new Set(arrivals.map(({ number }) => number)).size >= count;
    await until(hostClock, isComplete, { withinMs, everyMs: 10 });
    expected.delete(id);
    return arrivals;
  },

  /** Whether a request over TCP gets its response. */
  call: ({ id, address, withinMs }: Probe) =>
    new Promise<boolean>((resolve) => {
      const connection: Socket = connect({ host: address, port: PROBE_PORT }).setTimeout(withinMs, () =>
        connection.destroy(),
      );
      connection.on('error', () => undefined).write(id);
      connection.on('data', () => resolve(true)).on('close', () => resolve(false));
    }),

  isReset: ({ address, withinMs }: Probe) =>
    tryPort({ host: address, port: PROBE_PORT, withinMs }).then((found) => found === 'refused'),
  tryPort,
};

function tryPort({ host, port, withinMs }: { host: string; port: number; withinMs: number }) {
  const connection = connect({ host, port, timeout: withinMs });
  return new Promise<'open' | 'refused' | 'silent'>((resolve) => {
    connection.on('connect', () => resolve('open'));
    connection.on('timeout', () => resolve('silent'));
    connection.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code?.startsWith('ECONN') ? 'refused' : 'silent'),
    );
  }).finally(() => connection.destroy());
}
