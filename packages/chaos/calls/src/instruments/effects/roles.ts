import { traitsOf } from '@qflow/protocols';
import { type Call, isSameTable } from '../trace/call.ts';
import type { Fact } from './facts.ts';
import type { Line } from './masks.ts';

/** What the user has declared about an application, and what its runs have shown. Each line carries the role of its own row. */
export interface Roles {
  /** The description's `compare`. */
  readonly compared?: readonly string[];
  /** The description's `messages`. */
  readonly messages?: readonly string[];
  /** The application has a store that is no cache. */
  readonly hasDatabase?: boolean;
  /** The entry is a GET that writes. */
  readonly isOfQuery?: boolean;
  /** The durable calls that requests have been seen to make. Default: they write every table. */
  readonly writes?: readonly Write[];
}

type Write = Pick<Call, 'dependency' | 'writes' | 'shape' | 'protocol'>;

export const isLease = ({ kind, expires }: Fact): boolean => kind === 'added' && expires === 'soon';

/** An entry of a list, set or stream, which may be a job that nobody has finished. */
export const isQueued = ({ kind, isMember, expires }: Fact): boolean =>
  kind === 'added' && isMember === true && !expires;

/** A call to another service, and no stored row. */
export const isSent = ({ store }: Pick<Fact, 'store'>): boolean =>
  store !== undefined && traitsOf(store.protocol).effect === 'sends';

export function isWrittenBy(fact: Fact, { dependency, writes, shape, protocol }: Write): boolean {
  if (fact.store?.service !== dependency || writes.length === 0) return false;
  if (isSent(fact)) return fact.subject === shape;
  // A script may write any key.
  return !traitsOf(protocol).hasTransactions || writes.some((table) => isSameTable(table, fact.subject));
}

/** Whether a successful read among these lines has queried the table of a fact. */
export const isQueried = ({ subject }: Fact, lines: readonly Line[]): boolean =>
  lines.some(({ fact }) => fact.status?.meaning === 'ok' && fact.touches?.some((table) => isSameTable(table, subject)));
