/** Where a program listens, inside its node's namespace. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Where a base address such as http://127.0.0.1:4001 is; null for one that names no port. */
export function addressOf(endpoint: string): Address | null {
  const { hostname, port } = URL.canParse(endpoint) ? new URL(endpoint) : { hostname: '', port: '' };
  return port === '' ? null : { host: hostname, port: Number(port) };
}
