import { randomBytes } from 'node:crypto';
import { isLoopback } from '@qflow/host/child';
import type { Io } from '@qflow/runner/terminal';
import { WrongValue } from '@qflow/runner/terminal';
import { type Access, hostnameOf, inUrl } from '@qflow/serve';

export interface ServeFlags {
  readonly config: string;
  readonly port: string;
  readonly host: string;
  readonly allowHost?: readonly string[];
  readonly out?: string;
  readonly keep?: string;
  readonly dryRun?: true;
}

const MIN_PUBLIC_TOKEN_LENGTH = 16;

/** @throws WrongValue */
export function portOf({ port }: ServeFlags): number {
  if (/^\d{1,5}$/.test(port) && Number(port) <= 65_535) return Number(port);
  throw new WrongValue(`--port is "${port}"; allowed is a whole number from 0 to 65535`);
}

/** Without QFLOW_CHAOS_TOKEN the token is a random one. @throws WrongValue */
export function accessOf({ host, allowHost = [] }: ServeFlags, variables: Io['environment']): Access {
  // Node.js would take an empty host for all addresses.
  const own = hostnameOf(inUrl(host));
  if (own === '') throw new WrongValue(`--host is "${host}"; allowed is an address of this machine, without a port`);
  const wrong = allowHost.find((name) => hostnameOf(name) === '');
  if (wrong !== undefined)
    throw new WrongValue(`--allow-host is "${wrong}"; allowed is a name such as chaos.example.com`);

  const token = variables.QFLOW_CHAOS_TOKEN?.trim() ?? randomBytes(24).toString('hex');
  if (!/^[!-~]{1,512}$/.test(token)) {
    throw new WrongValue(
      'QFLOW_CHAOS_TOKEN must be 1 to 512 ASCII characters without spaces; unset it for a random token',
    );
  }
  if (token.length < MIN_PUBLIC_TOKEN_LENGTH && (!isLoopback(own) || allowHost.length > 0)) {
    throw new WrongValue(
      `QFLOW_CHAOS_TOKEN needs at least ${MIN_PUBLIC_TOKEN_LENGTH} characters with --host or --allow-host`,
    );
  }
  return { token, allowedHosts: [own, ...allowHost.map(hostnameOf)] };
}
