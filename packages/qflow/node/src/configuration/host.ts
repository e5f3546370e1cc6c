import { isIPv4 } from 'node:net';

const label = /^[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9])?$/i;

/** A last label of digits is a mistyped address. The length leaves room in the 256 bytes that the ledger has for an address. */
export const isHostName = (host: string): boolean =>
  host.length <= 240 && host.split('.').every((part) => label.test(part)) && !/(^|\.)(\d+|0x[\da-f]*)$/i.test(host);

export const isHost = (host: string): boolean => isIPv4(host) || isHostName(host);

export const isLoopback = (host: string): boolean => host === 'localhost' || (isIPv4(host) && host.startsWith('127.'));

export const everyInterface = '0.0.0.0';

/**
 * An address as the ledger holds it. Names do not use libp2p's `/dns4/`: stored ledgers hold refusals of that form, and
 * have to replay to the same state.
 */
export const addressText = ({ host, port }: { readonly host: string; readonly port: number }): string =>
  `/${isIPv4(host) ? 'ip4' : 'host-name'}/${host}/tcp/${port}`;

/** Null for a text that is no such address. */
export function parseAddress(text: string): { readonly host: string; readonly port: number } | null {
  const [, kind, host = '', port] = /^\/(ip4|host-name)\/([^/]+)\/tcp\/([1-9][0-9]{0,4})$/.exec(text) ?? [];
  const isValid = (kind === 'ip4' ? isIPv4(host) : isHostName(host)) && Number(port) <= 65_535;
  return isValid ? { host, port: Number(port) } : null;
}
