import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isLoopback } from '@qflow/host/child';
import { Refusal } from '../serve/refusal.ts';

export interface Access {
  readonly token: string;
  /** Names under which clients reach the server, beside loopback and its own address. */
  readonly allowedHosts: readonly string[];
}

export const inUrl = (host: string): string => (host.includes(':') ? `[${host}]` : host);
const withoutMapping = (address = ''): string => address.replace(/^::ffff:/, '');

/** The name in `name` or `name:port`. Empty if the text is neither. */
export const hostnameOf = (host: string): string =>
  /^([\w.-]+|\[[0-9a-f:]+\])(:\d{1,5})?$/.exec(host.toLowerCase())?.[1] ?? '';

/** Keeps pages of other sites away, also under DNS rebinding. Any port may stand in Host, for tunnels. @throws Refusal */
export function checkHostAndOrigin({ headers, socket }: IncomingMessage, { allowedHosts }: Access): void {
  const { host = '', origin } = headers;
  const name = hostnameOf(host);
  if (!isLoopback(name) && name !== inUrl(withoutMapping(socket.localAddress)) && !allowedHosts.includes(name)) {
    throw new Refusal(403, 'the Host header names another server; if the name is yours, add it with --allow-host');
  }
  if (origin !== undefined && origin !== `http://${host}` && origin !== `https://${host}`) {
    throw new Refusal(403, 'the Origin header names another site; a proxy must pass the Host header unchanged');
  }
}

/** Digests have one length, so the comparison reveals nothing of the token. */
const digest = (text: string): Buffer => createHash('sha256').update(text).digest();

/** @throws Refusal */
export function checkToken({ headers }: IncomingMessage, { token }: Access): void {
  const [, given] = /^bearer +(\S+)$/i.exec(headers.authorization ?? '') ?? [];
  if (given !== undefined && timingSafeEqual(digest(given), digest(token))) return;
  const problem = given === undefined ? 'send the header "Authorization: Bearer TOKEN"' : 'the token is wrong';
  throw new Refusal(401, problem, { 'www-authenticate': 'Bearer' });
}

/** The name that a client gives itself, and its address. The address keeps it from posing as a schedule or the server. */
export function actorOf({ headers, socket }: IncomingMessage): string {
  const name = Buffer.from(String(headers['x-actor'] ?? ''), 'latin1').toString();
  const plain = name
    .replace(/[^\p{L}\p{N} @._+/-]/gu, '')
    .slice(0, 64)
    .trim();
  return `${plain || 'api'} (${withoutMapping(socket.remoteAddress)})`;
}
