import type { Listening, Service } from '@qflow/core';
import { isLoopback } from '@qflow/host/child';
import { protocols } from '@qflow/protocols';

export type Address = Listening['link'];

const schemes = new Map<string, { readonly port: number; readonly protocol?: Service['protocol'] }>([
  ['https', { port: 443 }],
  ['rediss', { port: 6379 }],
  ['nats', { port: 4222 }],
  ...protocols.flatMap(({ name, port, schemes }) =>
    Object.keys(schemes).map((one) => [one, { port, protocol: name }] as const),
  ),
]);

/** SQLAlchemy appends its driver, as in `postgresql+asyncpg:`. */
const schemeOf = (url: string) => schemes.get(new URL(url).protocol.replace(/(\+(?!srv).*)?:$/, ''));

export const protocolOf = (url: string): Service['protocol'] => schemeOf(url)?.protocol;

/** Databases, caches and brokers. */
export const keepsData = (url: string): boolean =>
  !/^(https?|smtp):/i.test(url) && schemeOf(url.replace('+srv', '')) !== undefined;

export function addressOf(url: string): Address {
  const { hostname, port } = new URL(url);
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || schemeOf(url)?.port) };
}

/** Stricter than `URL`, since drivers disagree on the host of a URL with several hosts, backslashes or at signs. */
const authority = /^([a-z][a-z\d+.-]*:\/\/(?:[^\s/?#@\\]*@)?)(?:[\w.-]+|\[[\da-f:.]+\])(?::\d+)?(?=$|[/?][^\s@]*$)/i;

/** The same URL, letter for letter, at another address. */
export const movedTo = (url: string, { host, port }: Address): string =>
  url.replace(authority, (_, start: string) => `${start}${host.includes(':') ? `[${host}]` : host}:${port}`);

/** Why a service cannot have this URL, or null. The message never quotes credentials. */
export function mistakeInUrl(url: string, allowRemoteWrites: boolean): string | null {
  if (!authority.test(url) || !URL.canParse(url)) {
    return 'must be a URL with one host, such as postgresql://postgres@127.0.0.1:5432/test; percent-encode special characters';
  }
  const override = [...new URL(url).searchParams.keys()].find((name) => /^(host|hostaddr|port|service)$/i.test(name));
  if (override !== undefined) return `the parameter "${override}" would lead past the proxy; remove it`;
  const { host, port } = addressOf(url);
  if (!(port > 0)) return `needs a port after ${host}`;
  return isLoopback(host) || allowRemoteWrites
    ? null
    : `${host} is beyond loopback, and "before" and the load write to it; if its data is disposable, add "allowRemoteWrites: true" to this service`;
}
