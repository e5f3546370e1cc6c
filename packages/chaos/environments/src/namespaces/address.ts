import type { Address } from '../deployment/links/gate.ts';

/** Where a base address such as http://127.0.0.1:4001 is; null for one that names no port. */
export function addressOf(endpoint: string): Address | null {
  const { hostname, port } = URL.canParse(endpoint) ? new URL(endpoint) : { hostname: '', port: '' };
  return port === '' ? null : { host: hostname, port: Number(port) };
}
