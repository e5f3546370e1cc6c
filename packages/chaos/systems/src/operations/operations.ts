import type { Json } from '@qflow/checkers';
import { type ChainBlock, nearest } from '@qflow/core';

type Nothing = null | undefined;

/** The steps of one open transaction, on keys that hold text. */
export interface Transaction {
  read(key: string): Promise<string | Nothing>;
  /** Inserts or overwrites. */
  write(key: string, text: string): Promise<unknown>;
  /** Inserts or concatenates in one statement. Absent: a read and a write, which takes snapshot isolation or more. */
  append?(key: string, text: string): Promise<unknown>;
}

/** A granted lock, with any further data that its release needs. */
export type Grant = { readonly token?: number | string } & Readonly<Record<string, Json>>;

/** A delivered event, alone or with its Lamport time or vector clock. */
export type Delivered =
  string | { readonly message: string; readonly clock?: number | Readonly<Record<string, number>> };

/** The operations of a system over one connection. It gets the workloads whose operations it has. */
export interface Operations<Connection> {
  /** A user's own workload may read a set this way, too. */
  read?(connection: Connection, key: string): Promise<string | readonly Json[] | Nothing>;
  write?(connection: Connection, key: string, value: string): Promise<unknown>;
  /** Resolves with whether the key held `expected`. Null expects a missing key. */
  cas?(connection: Connection, key: string, expected: string | null, value: string): Promise<boolean>;

  add?(connection: Connection, key: string, element: string): Promise<unknown>;
  elements?(connection: Connection, key: string): Promise<readonly Json[]>;

  /** Begins a transaction, awaits `body`, and commits. */
  transaction?(connection: Connection, body: (transaction: Transaction) => Promise<void>): Promise<unknown>;

  /** Does not wait: resolves with null while the lock is taken. */
  acquire?(
    connection: Connection,
    key: string,
    lease: { readonly holder: string; readonly leaseMs: number },
  ): Promise<Grant | boolean | Nothing>;
  /** Must leave the lock alone if another holder has it by now. */
  release?(connection: Connection, key: string, grant: Grant & { readonly holder: string }): Promise<unknown>;

  enqueue?(connection: Connection, key: string, message: string): Promise<unknown>;
  /** Takes and acknowledges one message. */
  dequeue?(connection: Connection, key: string): Promise<string | Nothing>;
  /** Reads all messages in their order, and removes none. */
  messages?(connection: Connection, key: string): Promise<readonly string[]>;

  increment?(connection: Connection, key: string, amount: number): Promise<unknown>;
  count?(connection: Connection, key: string): Promise<number | string | bigint | Nothing>;

  generate?(connection: Connection, key: string): Promise<number | string | bigint>;

  publish?(connection: Connection, key: string, message: string): Promise<unknown>;
  /** The events that this node has delivered, the oldest first. It may have forgotten some. */
  deliveries?(connection: Connection, key: string): Promise<readonly Delivered[]>;

  /** Adds an entry to the list in a replicated document. */
  insert?(connection: Connection, key: string, entry: string): Promise<unknown>;
  entries?(connection: Connection, key: string): Promise<readonly string[]>;
  /** Overwrites one field of that document. */
  rename?(connection: Connection, key: string, title: string): Promise<unknown>;
  title?(connection: Connection, key: string): Promise<string | Nothing>;

  /** Stores content, and resolves with its hash. */
  put?(connection: Connection, content: string): Promise<string>;
  get?(connection: Connection, hash: string): Promise<string | Nothing>;

  /** The block that this node has finalised at a height, from 1 on. Nothing while it has none. */
  block?(connection: Connection, height: number): Promise<ChainBlock | Nothing>;
  /** The key by which blocks name this node. */
  signer?(connection: Connection): Promise<string>;

  /** Any request that occupies the server for a second or more. */
  slow?(connection: Connection): Promise<unknown>;
}

/** Thrown by an operation that the system has rolled back because of a conflict. */
export class Aborted extends Error {
  override readonly name = 'Aborted';
}

type Name = keyof Operations<never>;

const groups: readonly { readonly needs: readonly Name[]; readonly workloads: readonly string[] }[] = [
  { needs: ['read', 'write'], workloads: ['register'] },
  { needs: ['read', 'write', 'cas'], workloads: [] },
  { needs: ['add', 'elements'], workloads: ['set'] },
  {
    needs: ['transaction'],
    workloads: ['list-append', 'rw-register', 'long-fork', 'transfers', 'transactions', 'spending'],
  },
  { needs: ['acquire', 'release'], workloads: ['leases'] },
  { needs: ['enqueue', 'dequeue'], workloads: ['message-queue'] },
  { needs: ['enqueue', 'messages'], workloads: ['message-log'] },
  { needs: ['increment', 'count'], workloads: ['increments'] },
  { needs: ['generate'], workloads: ['unique-ids'] },
  { needs: ['publish', 'deliveries'], workloads: ['broadcast'] },
  { needs: ['insert', 'entries', 'rename', 'title'], workloads: ['documents'] },
  { needs: ['put', 'get'], workloads: ['blocks'] },
  { needs: ['slow'], workloads: [] },
  { needs: ['block'], workloads: [] },
  { needs: ['block', 'signer'], workloads: [] },
];
const names = [...new Set(groups.flatMap(({ needs }) => needs))];

/** By workload: the first operation that it needs. */
export const operationsByWorkload: Readonly<Record<string, Name>> = Object.fromEntries(
  groups.flatMap(({ needs, workloads }) => workloads.map((workload) => [workload, needs[0]!])),
);

/** The workloads that these operations serve. @throws TypeError for an operation that no workload could use */
export function workloadsOf(operations: Operations<never>): readonly string[] {
  const given = (Object.keys(operations) as Name[]).filter((name) => operations[name] !== undefined);
  if (given.length === 0) throw new TypeError(`operations: give some of ${names.join(', ')}`);
  const unknown = given.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const near = nearest(unknown, names);
    const advice = near === undefined ? `known are ${names.join(', ')}` : `did you mean "${near}"?`;
    throw new TypeError(`operations.${unknown}: there is no such operation; ${advice}`);
  }
  const served = groups.filter(({ needs }) => needs.every((name) => given.includes(name)));
  for (const name of given) {
    if (typeof operations[name] !== 'function') throw new TypeError(`operations.${name}: must be a function`);
    if (served.some(({ needs }) => needs.includes(name))) continue;
    const missing = groups.find(({ needs }) => needs.includes(name))!.needs.filter((one) => !given.includes(one));
    throw new TypeError(`operations.${name}: add ${missing.join(' and ')}, which its workload needs too`);
  }
  return served.flatMap(({ workloads }) => workloads);
}
