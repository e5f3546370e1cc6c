import type { Service } from '@qflow/core';
import type { Point } from '../trace/point.ts';
import type { Fact } from './facts.ts';

/** Applications write these beside their data, and mostly outside its transaction. */
const sideTable =
  /(^|[_.:/])(audit\w*|logs?|sessions?|activit(y|ies)|metrics|analytics|idempotency\w*|caches?|locks?|seq|sequences?|next_?id)([_:/]|$)|:ids?$/i;

export const isSideTable = ({ store, subject }: Fact): boolean => store !== undefined && sideTable.test(subject);

export const isLease = ({ kind, expires }: Fact): boolean => kind === 'added' && expires === 'soon';

/** An entry of a Redis list, set or stream, which may be a job that nobody has finished. */
export const isQueued = ({ kind, isMember, expires }: Fact): boolean =>
  kind === 'added' && isMember === true && !expires;

/** A mail, a webhook or a query by POST. Most senders deliver these at least once, on purpose. */
export const isMessage = ({ store, subject, fields }: Fact): boolean =>
  store?.protocol === 'http' &&
  subject.startsWith('POST') &&
  (fields.get('returnsId')?.[0] !== 'true' ||
    /mail|sms|notif|hook|message|search|query/i.test(`${store.service} ${subject}`));

/**
 * Tells the facts that decide a verdict. Beside another store, Redis counts only through its consequences: rows, calls and reads.
 * @param effect the facts of a plain request. If it writes nothing else, a table with the name of a log is its data.
 */
export function relevanceIn(services: readonly Service[], effect: readonly Fact[]): (fact: Fact) => boolean {
  const isAlone =
    services.filter(({ role, isBackend, isTool }) => role === 'dependency' && !isBackend && !isTool).length === 1;
  const isData = ({ store, expires, isOfQueueLibrary }: Fact): boolean =>
    store?.protocol !== 'redis' || (isAlone && !/cache/.test(store.service) && !expires && !isOfQueueLibrary);
  const hasOtherData = effect.some((fact) => fact.store !== undefined && isData(fact) && !isSideTable(fact));
  return (fact) => isData(fact) && !(hasOtherData && isSideTable(fact));
}

export function isWrittenBy({ store, subject }: Fact, { dependency, writes, shape }: Point): boolean {
  if (store?.service !== dependency || writes.length === 0) return false;
  if (store.protocol === 'http') return subject === shape;
  const lastPartOf = (table: string) => table.toLowerCase().split('.').at(-1);
  return store.protocol === 'redis' || writes.some((table) => lastPartOf(table) === lastPartOf(subject));
}
