import { traitsOf } from '@qflow/protocols';
import { type Call, isSameTable } from '../trace/call.ts';
import type { Fact } from './facts.ts';

export const isLease = ({ kind, expires }: Fact): boolean => kind === 'added' && expires === 'soon';

/** An entry of a list, set or stream, which may be a job that nobody has finished. */
export const isQueued = ({ kind, isMember, expires }: Fact): boolean =>
  kind === 'added' && isMember === true && !expires;

/** A call to another service, and no stored row. */
export const isSent = ({ store }: Pick<Fact, 'store'>): boolean =>
  store !== undefined && traitsOf(store.protocol).effect === 'sends';

export function isWrittenBy(fact: Fact, { dependency, writes, shape, protocol }: Call): boolean {
  if (fact.store?.service !== dependency || writes.length === 0) return false;
  if (isSent(fact)) return fact.subject === shape;
  // A script may write any key.
  return !traitsOf(protocol).hasTransactions || writes.some((table) => isSameTable(table, fact.subject));
}
