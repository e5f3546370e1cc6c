/** Asks a server where it is, over one connection of its own. It only reads. */
export interface Location {
  dataDirectory(): Promise<DataDirectory>;
  /** The source port of this connection, as the server sees it. NaN where the connection arrives over a Unix socket. */
  clientPort(): Promise<number>;
  close(): Promise<void>;
}

export interface DataDirectory {
  /** As the server's own process sees it. */
  readonly path: string;
  /** A file in it whose content no other running server has. */
  readonly lockFile?: { readonly name: string; readonly content: string };
}

export const portIn = (address: unknown): number => Number(/:(\d+)$/.exec(String(address))?.[1]);
