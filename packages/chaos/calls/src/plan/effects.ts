import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { isIdColumn, withKeylessUpdates } from '../instruments/effects/facts.ts';
import { spelt, Times, withTokens } from '../instruments/effects/generated.ts';
import { columnName, tableOf } from '../instruments/effects/names.ts';
import type { Written } from '../instruments/harness/entry.ts';
import { jsonIn } from '../instruments/http/message.ts';
import type { Change } from '../instruments/state/stores.ts';
import { isAmong } from '../instruments/trace/call.ts';
import type { Exchange } from './model/exchange.ts';

const VERBS = ['adds', 'removes', 'changes', 'raises', 'lowers', 'calls'] as const;

/** A row that a request adds or removes, or a column that it changes. */
interface Part {
  readonly verb: (typeof VERBS)[number];
  /** A table, or one of its columns. */
  readonly target: string;
  readonly column?: string;
  readonly change: Change;
  /** A time that was empty is `set`, as that of a payment. */
  readonly time?: 'set' | 'moved';
}

export interface Surroundings {
  /** The application has a store that is no cache. */
  readonly hasDatabase?: boolean;
  /** Whether a timer or a late job may have written this table meanwhile. */
  isOfBackground?(table: string, exchange: Exchange): boolean;
}

const textOf = ({ verb, target }: Part): string => `${verb} ${target}`;

/** The effect of each recorded request, without its values. Requests to one endpoint with the same effect take the same path. */
export class Effects {
  /** The changes that most reads make, such as the count of a session's hits. They are no part of any effect. */
  readonly habits: readonly string[];
  readonly #parts: ReadonlyMap<Exchange, readonly Part[]>;
  readonly #stamps: ReadonlySet<string>;
  readonly #hasDatabase: boolean;

  constructor(exchanges: readonly Exchange[], { hasDatabase = true, isOfBackground }: Surroundings) {
    const isOwn = (exchange: Exchange, { table, expires }: Change): boolean =>
      isAmong(tableOf({ subject: table }), exchange.writes) || !(expires || isOfBackground?.(table, exchange));
    const all = new Map(
      exchanges.map((one) => [
        one,
        withKeylessUpdates(one.changes.filter((change) => isOwn(one, change))).flatMap(partsOfChange),
      ]),
    );
    const reads = groupsOf(
      exchanges.filter(({ isRead }) => isRead),
      ({ endpoint }) => endpoint,
    );
    const ofReads = reads.flatMap((same) => [
      ...new Set(
        same.flatMap((one) =>
          all
            .get(one)!
            .filter(({ verb }) => verb !== 'removes')
            .map(textOf),
        ),
      ),
    ]);
    this.habits = groupsOf(ofReads, String)
      .flatMap((same) => (same.length > Math.max(1, reads.length / 2) ? same[0] : []))
      .sort();
    this.#parts = new Map(
      [...all].map(([one, parts]) => [one, parts.filter((part) => !this.habits.includes(textOf(part)))]),
    );
    this.#stamps = new Set([...all.values()].flat().flatMap(({ time, target }) => (time === 'moved' ? target : [])));
    this.#hasDatabase = hasDatabase;
  }

  /** Such as `adds lines; raises carts.total`. Times count only where nothing else changes. Empty: it has only kept caches. */
  of(exchange: Exchange): string {
    const all = this.#parts.get(exchange)!.filter(({ change }) => !isCopy(change, this.#hasDatabase));
    const parts = all.filter(({ time }) => time === undefined || all.every((one) => one.time));
    return VERBS.flatMap((verb) => {
      const targets = new Set(parts.flatMap((one) => (one.verb === verb ? one.target : [])));
      return targets.size === 0 ? [] : `${verb} ${[...targets].sort().join(', ')}`;
    }).join('; ');
  }

  /** Whether it does more than a read may, which fills caches, stamps times, and queries other services. */
  exceedsRead(exchange: Exchange): boolean {
    return this.#parts.get(exchange)!.some(this.#exceedsRead);
  }

  readonly #exceedsRead = ({ verb, target, time, change }: Part): boolean => {
    if (verb === 'calls' || change.isOfQueueLibrary || (time && this.#stamps.has(target))) return false;
    return verb === 'removes' || !(change.expires || isCopy(change, this.#hasDatabase));
  };
}

/** Such a key is there or not by the reads that came before. */
function isCopy(change: Change, hasDatabase: boolean): boolean {
  const { expires, protocol, isMember, isOfQueueLibrary } = change;
  const isCached = expires !== undefined || (traitsOf(protocol).usuallyCaches && !isMember && !isUpdate(change));
  return isOfQueueLibrary === true || (hasDatabase && isCached);
}

/** The data that the calls of these requests have changed, without caches and stamps. */
export function writtenBy(exchanges: readonly Exchange[], hasDatabase: boolean): readonly Written[] {
  const changes = exchanges.flatMap(({ changes: all, writes }) =>
    withKeylessUpdates(all).filter(({ table }) => isAmong(tableOf({ subject: table }), writes)),
  );
  const written = changes
    .filter((change) => !change.expires && !isCopy(change, hasDatabase))
    .flatMap(partsOfChange)
    .filter(({ verb, time }) => verb !== 'calls' && time !== 'moved')
    .map(({ change: { table, after }, column }) => ({ table, ...(column && after?.startsWith('{') && { column }) }));
  return groupsOf(written, (one) => JSON.stringify(one)).map(([first]) => first);
}

const isUpdate = ({ before, after }: Change): boolean => before !== undefined && after !== undefined;

export const isTime = (text: string): boolean =>
  /^(<time>|20\d{12})$/.test(spelt(withTokens(text.slice(0, 40), { times: new Times() }), 'erased'));

/** The cells of a row that differ, as texts. `step` is NaN unless a cell holds a quantity. */
export function changedCells(change: Change) {
  if (change.before === undefined || change.after === undefined) return [];
  const cellsOf = (row: string) => (row.startsWith('{') && jsonIn(row)) || { value: row };
  const before = cellsOf(change.before);
  const after = cellsOf(change.after);
  return Object.keys({ ...before, ...after }).flatMap((column) => {
    const [old = '', now = ''] = [before[column], after[column]].map((cell) =>
      typeof cell === 'string' ? cell : JSON.stringify(cell ?? undefined),
    );
    if (old === now) return [];
    const holdsTime = isTime(old) || isTime(now);
    const isQuantity = old !== '' && now !== '' && !holdsTime && !isIdColumn(column);
    return { column, old, holdsTime, step: isQuantity ? Number(now) - Number(old) : Number.NaN };
  });
}

function partsOfChange(change: Change): readonly Part[] {
  const { table, protocol, before } = change;
  if (traitsOf(protocol).effect === 'sends') return [{ verb: 'calls', target: table, change }];
  if (!isUpdate(change)) return [{ verb: before === undefined ? 'adds' : 'removes', target: table, change }];
  return changedCells(change).map(({ column, old, holdsTime, step }) => ({
    verb: step > 0 ? 'raises' : step < 0 ? 'lowers' : 'changes',
    target: `${table}.${columnName(column)}`,
    column: columnName(column),
    change,
    ...(holdsTime && { time: old === '' ? 'set' : 'moved' }),
  }));
}
