import type { OwnStore, StoreProtocol } from '../../contract.ts';
import { callers } from '../hooks/callers.ts';
import { addressOf, type Destination, isLoopback, isOwn } from '../network/own-ports.ts';
import { tell } from '../tool/channel.ts';
import { settings } from '../tool/settings.ts';
import { mongodb } from './mongodb.ts';
import { mysql } from './mysql.ts';
import { postgres } from './postgres.ts';
import type { Protocol } from './protocol.ts';
import { redis } from './redis.ts';

export const PROTOCOLS: Readonly<Record<StoreProtocol, Protocol>> = { postgres, mysql, redis, mongodb };

const BELOW_DRIVERS =
  /^node:(net|_tls_wrap|internal\/tls|async_hooks)|\/node_modules\/(@opentelemetry|dd-trace|@mswjs\/interceptors)\//;

const { stores } = settings.tests;
export const firstOf = (protocol: string) => stores.find((store) => store.protocol === protocol);
const protocolWith = (fits: (protocol: Protocol) => boolean) =>
  (Object.keys(PROTOCOLS) as StoreProtocol[]).find((name) => fits(PROTOCOLS[name]));

/** For the connection that the present stack opens. Stops the run where it lacks that store. */
export function storeFor(to: Destination): OwnStore | undefined {
  const named = stores.find(({ proxiedPort, directPort }) => [proxiedPort, directPort].includes(Number(to.port)));
  if (named !== undefined && isLoopback(to)) return named;
  const address = addressOf(to);
  const caller = callers(20).find((file) => !BELOW_DRIVERS.test(file)) ?? '';
  const protocol =
    protocolWith(({ drivers }) => drivers.test(caller)) ??
    protocolWith(({ addresses }) => addresses.test(address) && !isOwn(to));
  if (protocol === undefined) return undefined;
  if (named?.protocol === protocol) return named;
  return firstOf(protocol) ?? tell('stop', { cause: 'missing-store', protocol, address });
}

/** The last guard, for an unknown or bundled driver on an unusual port. */
export function stopAtStoreBytes(first: Buffer, address: string): void {
  const protocol = protocolWith(({ isFirstMessage }) => isFirstMessage(first));
  if (protocol) tell('stop', { cause: firstOf(protocol) ? 'foreign-store' : 'missing-store', protocol, address });
}
