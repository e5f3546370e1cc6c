import { isNamedRecord } from '../instruments/effects/names.ts';
import { jsonIn } from '../instruments/http/message.ts';
import type { Change, ForeignKey } from '../instruments/state/stores.ts';
import { isSameTable } from '../instruments/trace/call.ts';
import type { Traffic } from './endpoints.ts';
import { isDeletion } from './model/endpoint-names.ts';
import type { Exchange, Write } from './model/exchange.ts';
import { isRepeat } from './model/invocation.ts';

/** Two writes may be so many writes apart. Further off, the second mostly needs a later state. */
export const FARTHEST = 40;
/** So many pairs of the same two paths are kept, in case the nearest cannot run from one checkpoint. */
const CANDIDATES = 3;
/** The cause of a refusal is looked for among so many writes before it. */
export const CAUSES = 5;

/** The names of the ways in which a request meets a copy of itself. The names of cases hold them. */
export const COPIES = {
  duplicate: 'its duplicate',
  'fresh values': 'its copy with fresh values',
  'second user': 'the same request of another user',
} as const;

export type Copy = keyof typeof COPIES;

/** Two recorded requests that are worth a race. Both are sent from the checkpoint before the first. */
export interface RequestPair {
  readonly first: Write;
  readonly second: Exchange;
  readonly why: 'same row' | 'parent and child' | 'refusal' | 'common row' | Copy;
  /** The test has been refused when it sent the first one again. */
  readonly isAtLimit?: boolean;
  /** They meet only in tables that have the name of a log or a session, beside other data. */
  readonly isInRecords?: boolean;
}

const idOf = ({ service, table, key }: Change): string => `${service} ${table} ${key}`;

type Row = Change & { readonly isRecord: boolean };

function dataOf(write: Write, traffic: Traffic): readonly Row[] {
  const tables = traffic.tablesOf(write);
  return write.changes
    .filter(({ table }) => tables.includes(table))
    .map((change) => ({ isRecord: tables.length > 1 && isNamedRecord({ subject: change.table }), ...change }));
}

/** @param links the pairs of rows by which two requests meet */
const relevanceOf = (links: readonly (readonly Row[])[]): Pick<RequestPair, 'isInRecords'> =>
  links.every((rows) => rows.some(({ isRecord }) => isRecord)) ? { isInRecords: true } : {};

/** Where only some pairs are tested, those that meet in data come first. */
export const byRelevance = (one: Pick<RequestPair, 'isInRecords'>, other: Pick<RequestPair, 'isInRecords'>): number =>
  Number(one.isInRecords === true) - Number(other.isInRecords === true);

/** The later writes that change a row of this one, the nearest first. `isNew`: this one has added that row. */
export function followUpsIn(traffic: Traffic, first: Write) {
  const own = new Map(dataOf(first, traffic).map((row) => [idOf(row), row]));
  return traffic.exchanges
    .slice(first.place + 1)
    .filter(traffic.isWrite)
    .slice(0, FARTHEST)
    .flatMap((second) => {
      const links = dataOf(second, traffic)
        .filter((row) => row.before && own.has(idOf(row)))
        .map((row) => [own.get(idOf(row))!, row] as const);
      return links.length === 0 || isRepeat(first.invocation, second.invocation)
        ? []
        : { first, second, isNew: links.some(([{ before }]) => !before), ...relevanceOf(links) };
    });
}

/** Lists of alternatives: the first of each list that replays is raced. @param kindOf one pair stands for all of the same two kinds */
export function requestPairsIn(
  traffic: Traffic,
  foreignKeys: readonly ForeignKey[],
  kindOf = ({ endpoint }: Exchange) => endpoint,
): readonly (readonly RequestPair[])[] {
  const writes = traffic.exchanges.filter(traffic.isWrite);
  const rowsOf = new Map(writes.map((write) => [write, dataOf(write, traffic)]));
  const groups = new Map<string, RequestPair[]>();
  function add(key: string, requestPair: RequestPair): void {
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(requestPair);
  }

  for (const [at, first] of writes.entries()) {
    // A request on a row that is made in between cannot run before that.
    const made = new Set<string>();
    let previous = first;
    for (const second of writes.slice(at + 1, at + 1 + FARTHEST)) {
      for (const row of rowsOf.get(previous)!) if (row.before === undefined) made.add(idOf(row));
      previous = second;
      const isOld = (row: Change): boolean => row.before !== undefined && !made.has(idOf(row));
      const orphansOf = (remover: Write, maker: Write) => {
        const parents = rowsOf.get(remover)!.filter((parent) => isOld(parent) && hasTouched(maker, parent));
        const children = rowsOf.get(maker)!.filter(({ before }) => before === undefined);
        return children.flatMap((child) =>
          parents
            .filter((parent) => takesAway(remover, parent, child) && isChildOf(child, parent, foreignKeys))
            .map((parent) => [parent, child]),
        );
      };
      const own = new Map(rowsOf.get(first)!.flatMap((row) => (isOld(row) ? [[idOf(row), row]] : [])));
      const shared = rowsOf.get(second)!.flatMap((row) => (own.has(idOf(row)) ? [[own.get(idOf(row))!, row]] : []));
      const reasons = [
        ['parent and child', [...orphansOf(first, second), ...orphansOf(second, first)]],
        ['same row', shared],
      ] as const;
      const [requestPair] = reasons
        .flatMap(([why, links]): RequestPair[] =>
          links.length === 0 ? [] : [{ first, second, why, ...relevanceOf(links) }],
        )
        .sort(byRelevance);
      if (requestPair && !isRepeat(first.invocation, second.invocation))
        add([first, second].map(kindOf).sort().join('\n'), requestPair);
    }
  }
  const distanceOf = ({ first, second, why }: RequestPair): number =>
    second.place - first.place + (why === 'same row' ? traffic.exchanges.length : 0);
  const nearest = [...groups.values()].map((group) =>
    group.sort((one, other) => byRelevance(one, other) || distanceOf(one) - distanceOf(other)).slice(0, CANDIDATES),
  );
  return [...nearest, ...refusalsIn(traffic, writes, kindOf)];
}

/** A refusal states a rule. Its cause is the latest write before which the refused request succeeds. */
function refusalsIn(
  traffic: Traffic,
  writes: readonly Write[],
  kindOf: (exchange: Exchange) => string,
): readonly (readonly RequestPair[])[] {
  const groups = new Map<string, readonly RequestPair[]>();
  for (const second of traffic.exchanges) {
    const { response, place, endpoint } = second;
    if (traffic.endpointOf(second) === undefined || typeof response === 'string' || response.status >= 500) continue;
    if (response.status < 400 && (!response.reportsError || second.changes.length > 0)) continue;
    const causes = writes
      .filter((first) => first.place < place && first.changes.some((row) => hasTouched(second, row)))
      .slice(-CAUSES)
      .reverse();
    const key = `${endpoint} ${response.status} ${causes[0] && kindOf(causes[0])}`;
    if (causes.length > 0 && !groups.has(key))
      groups.set(
        key,
        causes.map((first) => ({ first, second, why: 'refusal' })),
      );
  }
  return [...groups.values()];
}

const hasTouched = ({ touches }: Exchange, { table }: Change): boolean =>
  touches.some((one) => isSameTable(one, table));

/** It deletes the parent, marks it as deleted, or changes it together with its children. */
const takesAway = (remover: Exchange, parent: Change, child: Change): boolean =>
  parent.after === undefined ||
  isDeletion(remover.endpoint) ||
  (remover.writes.some((table) => isSameTable(table, child.table)) &&
    !remover.changes.some(({ table, before }) => table === child.table && before === undefined));

/** By a declared foreign key, or else by the values of the parent's key. A small number also needs a column that is named after the parent. */
function isChildOf(child: Change, parent: Change, foreignKeys: readonly ForeignKey[]): boolean {
  const cells = jsonIn(child.after!) ?? {};
  const ofParent = jsonIn(parent.before!) ?? {};
  const declared = foreignKeys.filter(({ table, target }) => table === child.table && target === parent.table);
  if (declared.length > 0) return declared.some(({ column, targetColumn }) => cells[column] === ofParent[targetColumn]);
  const parts = parent.key.split(/[(),'"]+/);
  const key = [...new Set(Object.values(ofParent).map(String))].filter(
    (value) => value !== '' && parts.includes(value),
  );
  const refers = (column: string): boolean =>
    column
      .toLowerCase()
      .split('_')
      .some((word) => word.length > 2 && parent.table.toLowerCase().includes(word.replace(/id$/, '')));
  return (
    key.length > 0 &&
    key.every((value) =>
      Object.entries(cells).some(
        ([column, cell]) => String(cell) === value && (!/^\d+$/.test(value) || refers(column)),
      ),
    )
  );
}
