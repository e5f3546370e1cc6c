import type { TracedCall } from '@qflow/core';
import type { Mirror } from './mirror.ts';

/** A declared foreign key of one column. Tables are named as in the mirror. */
export interface Reference {
  readonly table: string;
  readonly column: string;
  readonly target: string;
  readonly targetColumn: string;
}

/**
 * Reads a database over a connection of its own, past the proxies. It never writes. It leaves no session state between its calls,
 * since a pooler may hand the session to another client.
 */
export interface Store {
  /** Brings the mirror up to date with all committed rows. @throws StoreTooLarge */
  refresh(): Promise<void>;
  /** Whether a session waits for another one's lock. */
  hasLockWait?(): Promise<boolean>;
  /** The number of locks that outlive transactions, such as advisory locks. */
  sessionLocks?(): Promise<number>;
  /** The definitions of its columns, indexes and constraints, one line each. */
  schema?(): Promise<readonly string[]>;
  references?(): Promise<readonly Reference[]>;
  /** Takes each call to this store that has ended. */
  onCall?(call: TracedCall): void;
  /** The place that a successful call has written and this reader does not read, as of the last refresh: `the database tenant`. */
  lacks?(call: TracedCall): string | undefined;
  close(): Promise<void>;
}

export interface StoreOptions {
  readonly url: URL;
  readonly mirror: Mirror;
  /** The run started the server, so all its databases are read. Otherwise only that of the URL is. */
  readonly isOwn: boolean;
  isIgnored(table: string): boolean;
}

/** A smaller table is scanned sooner than the server's log can show that it has not changed. */
export const LARGE_ROWS = 5_000;

/** A reading starts again when a reset ends its session, or drops a table under it. */
export const READ_ATTEMPTS = 5;

export const QUERY_TIMEOUT_MS = 30_000;

/** Begins the key of a row whose table has no primary key. */
export const KEYLESS = '\0';

/** Ends the table of Redis keys that expire. */
export const EXPIRING = ' (expires)';

export const loginOf = ({ hostname, port, username, password, pathname }: URL) => ({
  host: hostname.replace(/^\[|\]$/g, ''),
  port: Number(port),
  user: decodeURIComponent(username),
  password: decodeURIComponent(password),
  database: decodeURIComponent(pathname.slice(1)),
});

/** The names with which a client connects. */
export interface Login {
  readonly user?: string | undefined;
  readonly database?: string | undefined;
}
