import { lookup } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { isIP, isIPv6 } from 'node:net';
import { isLoopback } from '@qflow/host/child';
import type { Address } from '../../deployment/links/gate.ts';
import { ApiError } from './api-error.ts';

export const textOf = ({ host, port }: Address): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** HOST:PORT, with a number or a name for the port. @throws ApiError 400 */
export async function addressFrom(text: string, field: string): Promise<Address> {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:[\]]*)):([^:]*)$/.exec(text) ?? [];
  if (port === undefined) {
    throw new ApiError(400, `${field} has to be HOST:PORT, not ${text}`);
  }
  return { host: bracketed ?? plain ?? '', port: await portOf(port, text) };
}

/** What Go knows without asking the machine, too. */
const wellKnown: Readonly<Record<string, number>> = { domain: 53, ftp: 21, http: 80, https: 443, smtp: 25, ssh: 22 };

async function portOf(port: string, text: string): Promise<number> {
  if (/^\d*$/.test(port)) {
    if (Number(port) > 65_535) {
      throw new ApiError(400, `${text} has no port: the greatest is 65535`);
    }
    return Number(port);
  }
  const services = await readFile('/etc/services', 'utf8').catch(() => '');
  for (const line of services.split('\n')) {
    const [name, numbered = '', ...others] = line.replace(/#.*/, '').split(/\s+/);
    if (numbered.endsWith('/tcp') && [name, ...others].includes(port)) {
      return Number.parseInt(numbered, 10);
    }
  }
  const known = wellKnown[port];
  if (known === undefined) {
    throw new ApiError(400, `${text} has no port: this machine knows no service "${port}"`);
  }
  return known;
}

/** The address behind a name of a host, IPv4 where it has one. @throws the system's error when nobody knows it */
export async function resolved(host: string): Promise<string> {
  if (isIP(host) !== 0) {
    return host;
  }
  if (host === 'localhost') {
    return '127.0.0.1';
  }
  const { address } = await lookup(host, { family: 4 }).catch(() => lookup(host));
  return address;
}

/** Where proxies may listen. */
export interface Listening {
  /** Where those listen that name no host. */
  readonly host: string;
  /** Whether others than this machine may be let in: what a proxy leads to may well be protected by nothing else. */
  readonly beyondLoopback: boolean;
}

/** @throws ApiError for what is no address, or one that may not be listened at */
export async function listeningAddress(text: string, { host, beyondLoopback }: Listening): Promise<Address> {
  const wanted = text === '' ? { host: '', port: 0 } : await addressFrom(text, 'listen');
  const address = await resolved(wanted.host === '' ? host : wanted.host);
  if (!beyondLoopback && !isLoopback(address)) {
    throw new ApiError(
      400,
      `listen tcp ${text}: others than this machine could come in; start the proxies with --host ADDRESS to allow that`,
    );
  }
  return { host: address, port: wanted.port };
}
