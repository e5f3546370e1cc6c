import type { CallProtocol } from '@qflow/core';
import { KEYLESS, type RowTraits } from '@qflow/protocols/readers';
import type { Reply } from '@qflow/systems';
import type { Change } from '../state/stores.ts';
import { type Fields, fieldsOf, isEarlier, labelsIn, type NameOf } from './fields.ts';

/** One part of the effect of a run: a row that it left, or the response to a read. */
export interface Fact extends RowTraits {
  /** `shared`: the fields in which added rows are equal. It shows a number that was given out twice, whatever its value. */
  readonly kind: 'added' | 'changed' | 'removed' | 'shared' | 'read';
  /** Absent for a read. */
  readonly store?: { readonly service: string; readonly protocol: CallProtocol };
  /** A table, or the name of a read. */
  readonly subject: string;
  /** The labels in a row that was there before. They tell the account that pays from the one that is paid. */
  readonly owner: string;
  /** Of a changed row: those that differ. A number also has its step, under its path with `STEP`. */
  readonly fields: Fields;
  readonly before?: Fields;
}

export const STEP = '±';
export const STATUS = 'HTTP status';

/** Sequences have gaps after a rollback, so the step of an id says nothing. */
const isId = (path: string): boolean => /(^|[._])id$|Id$/.test(path);
const numberIn = (values: readonly string[] = []): number =>
  /^-?\d+(\.\d+)?$/.test(values.join()) ? Number(values[0]) : Number.NaN;

export const nameOfFact = ({ kind, store, subject }: Fact): string => `${kind} ${store?.service ?? ''} ${subject}`;

export function factsOf(changes: readonly Change[], nameOf: NameOf): readonly Fact[] {
  return withKeylessUpdates(changes).flatMap(({ service, protocol, table, key, before, after, ...traits }): Fact[] => {
    // A late job of an earlier case is not the doing of this one.
    if ((before === undefined || after === undefined) && isEarlier(before ?? after!, nameOf)) return [];
    const base = { store: { service, protocol }, subject: table, ...traits };
    if (before === undefined) return [{ kind: 'added', owner: '', fields: fieldsOf(after, nameOf), ...base }];
    const old = fieldsOf(before, nameOf);
    const owner = [...new Set(labelsIn([...old.values()].join()))].sort().join(' ');
    if (after === undefined) return [{ kind: 'removed', owner, fields: new Map(), ...base }];
    return [{ kind: 'changed', owner, fields: changedFields(old, fieldsOf(after, nameOf)), before: old, ...base }];
  });
}

function changedFields(before: Fields, after: Fields): Fields {
  const fields = new Map<string, readonly string[]>();
  for (const path of new Set([...before.keys(), ...after.keys()])) {
    const [old = [], now = []] = [before.get(path), after.get(path)];
    if (old.join('\0') === now.join('\0')) continue;
    fields.set(path, now.length === 0 ? ['(none)'] : now);
    const step = Number((numberIn(now) - numberIn(old)).toFixed(6));
    if (!Number.isNaN(step) && !isId(path)) fields.set(path + STEP, [String(step)]);
  }
  return fields;
}

/** Without a primary key, an update shows as one row that went and one that came. */
function withKeylessUpdates(changes: readonly Change[]): readonly Change[] {
  const keyless = changes.filter(({ key }) => key.startsWith(KEYLESS));
  const paired = groupsOf(keyless, ({ service, table }) => `${service} ${table}`).flatMap((group) => {
    const came = group.filter(({ before }) => before === undefined);
    const went = group
      .filter(({ before }) => before !== undefined)
      .map((change) => {
        if (change.after !== undefined || came.length === 0) return change;
        const parts = change.before!.split(',');
        const likeness = came.map(({ after }) => parts.filter((part) => after!.includes(part)).length);
        return { ...change, after: came.splice(likeness.indexOf(Math.max(...likeness)), 1)[0]!.after };
      });
    return [...went, ...came];
  });
  return [...changes.filter(({ key }) => !key.startsWith(KEYLESS)), ...paired];
}

export function sharedFactsOf(facts: readonly Fact[]): readonly Fact[] {
  const added = facts.filter(({ kind, store }) => kind === 'added' && store?.protocol !== 'http');
  return groupsOf(added, nameOfFact).map((rows) => {
    const fields = [...new Set(rows.flatMap((row) => [...row.fields.keys()]))].flatMap((path) => {
      const values = rows.map((row) => row.fields.get(path)?.join() ?? '').filter((value) => /\d/.test(value));
      const distinct = new Set(values).size;
      return distinct === values.length ? [] : [[path, [distinct === 1 ? 'the same' : `${distinct} values`]] as const];
    });
    return { ...rows[0]!, kind: 'shared', fields: new Map(fields) };
  });
}

/** Error pages vary, so only a success has a body. */
export function factOfRead(subject: string, { status, body }: Pick<Reply, 'status' | 'body'>, nameOf: NameOf): Fact {
  const content = status >= 200 && status < 300 ? fieldsOf(body, nameOf) : [];
  return { kind: 'read', subject, owner: '', fields: new Map([[STATUS, [String(status)]], ...content]) };
}

export function groupsOf<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return [...groups.values()];
}
