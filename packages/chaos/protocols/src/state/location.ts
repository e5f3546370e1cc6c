/** Asks a server where it is, over one connection of its own. It only reads. */
export interface Location {
  dataDirectory(): Promise<DataDirectory>;
  /** The source port of this connection, as the server sees it. */
  clientPort(): Promise<number>;
  close(): Promise<void>;
}

export interface DataDirectory {
  /** As the server's own process sees it. */
  readonly path: string;
  /** A file in it whose content no other running server has. */
  readonly lockFile?: { readonly name: string; readonly content: string };
}

/** @throws Error for a Unix socket, and under MySQL's `--skip-grant-tables` */
export function portIn(address: unknown): number {
  const [, port] = /:(\d+)$/.exec(String(address)) ?? [];
  if (port === undefined) throw new Error('it shows no TCP port for its client');
  return Number(port);
}
