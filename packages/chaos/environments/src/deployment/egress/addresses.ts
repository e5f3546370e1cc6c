import { isIP } from 'node:net';
import type { Egress } from '@qflow/core';
import type { Address } from '../links/gate.ts';

/** An address inside a namespace, and the port on the tool's loopback that it leads to. */
export interface Exit extends Address {
  readonly to: number;
}

type Routes = Egress['routes'];

export const LOOPBACK = ['127.0.0.1', '::1'];

export const keyOf = ({ host, port }: Address): string => `${host} ${port}`;

/** No real host has an address in 198.18.0.0/15 (RFC 2544). Many senders of webhooks refuse loopback and private addresses. */
export const addressNumbered = (number: number): string => `198.19.${Math.floor(number / 250)}.${(number % 250) + 1}`;

const covers = (pattern: string, name: string): boolean =>
  pattern === name || (pattern.startsWith('*.') && name.endsWith(pattern.slice(1)));

/** The narrowest first. */
const patternsOf = (routes: Routes): readonly string[] =>
  [...new Set(routes.map(({ host }) => host))]
    .filter((host) => host !== 'localhost' && isIP(host) === 0)
    .sort((one, other) => other.replace('*', '').length - one.replace('*', '').length);

/** Names with the same narrowest pattern match the same routes, so they share an address. Its number is below that of the routes. */
export function routedAddressOf(name: string, routes: Routes): string | undefined {
  const number = patternsOf(routes).findIndex((pattern) => covers(pattern, name));
  return number < 0 ? undefined : addressNumbered(number);
}

export function exitsOf({ ports, routes }: Pick<Egress, 'ports' | 'routes'>): readonly Exit[] {
  const patterns = patternsOf(routes);
  function addressesOf(host: string): readonly string[] {
    if (host === 'localhost') return LOOPBACK;
    if (isIP(host) !== 0) return [host];
    return patterns.flatMap((pattern, number) => (covers(host, pattern) ? addressNumbered(number) : []));
  }
  const direct = [...ports, ...routes.map(({ to }) => to)].map((port) => ({ host: 'localhost', port, to: port }));
  const all = [...routes, ...direct].flatMap((route) => addressesOf(route.host).map((host) => ({ ...route, host })));
  return all.filter((exit, place) => all.findIndex((first) => keyOf(first) === keyOf(exit)) === place);
}
