import type { Socket } from 'node:net';
import type { OwnStore, StoreProtocol } from '../../contract.ts';
import { monotonicMs, sleep } from '../hooks/originals.ts';
import { PROTOCOLS } from './recognize.ts';

export interface StoreConnection {
  readonly protocol: StoreProtocol;
  /** The bytes to send in place of the driver's. */
  outgoing(bytes: Buffer): Buffer;
  isBusy(): boolean;
}

const QUIET_MS = 10;
/** A response that takes longer belongs to a blocking read, or waits for a lock. */
const BUSY_MS = 250;
/** Above the longest default delay between two attempts of a Redis client. */
const RECONNECT_MS = 3000;

const open = new Set<StoreConnection>();
let activeAtMs = 0;
let hasDatabase = false;

export const hasOpenedDatabase = (): boolean => hasDatabase;

export function openConnection(store: OwnStore, socket: Socket): StoreConnection {
  const filter = PROTOCOLS[store.protocol].loginFilter(store, socket);
  let sent = { atMs: monotonicMs(), bytesRead: 0 };
  const connection: StoreConnection = {
    protocol: store.protocol,
    isBusy: () => socket.bytesRead === sent.bytesRead && monotonicMs() - sent.atMs < BUSY_MS,
    outgoing(bytes) {
      activeAtMs = monotonicMs();
      sent = { atMs: activeAtMs, bytesRead: socket.bytesRead };
      return filter(bytes);
    },
  };
  hasDatabase ||= store.protocol !== 'redis';
  open.add(connection);
  socket.once('close', () => {
    open.delete(connection);
    activeAtMs = monotonicMs();
  });
  return connection;
}

async function until(isMet: () => boolean, withinMs: number): Promise<void> {
  const endMs = monotonicMs() + withinMs;
  do await sleep(1);
  while (!isMet() && monotonicMs() < endMs);
}

/** Returns a wait for drivers as ready as now. A pool connects on demand, but a Redis client only after a delay. */
export function watchRecovery(): () => Promise<void> {
  const redisClients = () => [...open].filter(({ protocol }) => protocol === 'redis').length;
  let expected = redisClients();
  return async () => {
    await until(() => redisClients() >= expected, RECONNECT_MS);
    expected = Math.min(expected, redisClients());
    await until(() => monotonicMs() - activeAtMs >= QUIET_MS && ![...open].some((one) => one.isBusy()), BUSY_MS);
  };
}
