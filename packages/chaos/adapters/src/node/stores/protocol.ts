import type { Socket } from 'node:net';
import type { OwnStore } from '../../contract.ts';
import { tell } from '../tool/channel.ts';

export interface Protocol {
  /** Matches the files of its drivers. */
  readonly drivers: RegExp;
  /** Matches its usual ports and socket files. */
  readonly addresses: RegExp;
  isFirstMessage(bytes: Buffer): boolean;
  /** The filter for the writes of one connection, which fits the project's login to the run's store. */
  loginFilter(store: OwnStore, socket: Socket): (bytes: Buffer) => Buffer;
}

const logins = new Set<string>();

export function login({ name }: OwnStore, user: string | undefined, database: string | undefined): void {
  const key = JSON.stringify([name, user, database]);
  if (!logins.has(key)) tell('login', { store: name, user, database });
  logins.add(key);
}
