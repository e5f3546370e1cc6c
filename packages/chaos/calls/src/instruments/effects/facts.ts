import { type CallProtocol, groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { KEYLESS, type RowTraits } from '@qflow/protocols/readers';
import { type Change, type ForeignKey, lastRowOf } from '../state/stores.ts';
import { keysOf } from './amounts.ts';
import { type Fields, fieldsOf, isEarlier, labelsIn, type Names, spellingsIn, withLabels } from './fields.ts';
import { firstTimeIn, idToken, stepOfTime, uuidsIn, withoutTimes } from './generated.ts';
import type { Status } from './status.ts';

/** One part of the effect of a run: a row that it left, or a response. */
export interface Fact extends RowTraits {
  /** `shared`: the fields in which written rows are equal. It shows a number that was given out twice, whatever its value. */
  readonly kind: 'added' | 'changed' | 'removed' | 'shared' | 'read';
  /** Absent for a response. */
  readonly store?: { readonly service: string; readonly protocol: CallProtocol };
  /** A table, or the name of a read. */
  readonly subject: string;
  /** The labels in a row that was there before. They tell the account that pays from the one that is paid. */
  readonly owner: string;
  /** The key of such a row, where every run has the same rows. It may be a secret. */
  readonly row?: string;
  /** The key of a new row, unless it is a UUID. It may be a secret, too. */
  readonly newKey?: string;
  /** The times that a row has got, in milliseconds by path. In `fields`, those near the present have lost their values. */
  readonly times?: () => ReadonlyMap<string, readonly number[]>;
  /** Of a changed row: those that differ. A number or a time also has its step, under its path with `STEP`. */
  readonly fields: Fields;
  /** The whole of a changed or removed row, as it was. */
  readonly before?: Fields;
  /** The numbers in its key, and the values of its foreign keys. */
  readonly keys?: readonly string[];
  readonly spellings?: ReturnType<typeof spellingsIn>;
  /** Of a read: the tables and keys that it has queried. */
  readonly touches?: readonly string[];
  readonly status?: Status;
}

export const STEP = '±';
export const STATUS = 'HTTP status';
/** The field that holds the count of the promise `once`. */
export const ONCE = 'entries of "once"';

/** Sequences have gaps after a rollback, so the step of an id says nothing. */
export const isIdColumn = (path: string): boolean => /(^|[._])id$|Id$/.test(path);
const numberIn = (values: readonly string[] = []): number =>
  /^-?\d+(\.\d+)?$/.test(values.join()) ? Number(values[0]) : Number.NaN;

export const nameOfFact = ({ kind, store, subject }: Fact): string => `${kind} ${store?.service ?? ''} ${subject}`;

const nameOfRow = (change: Change, { nameOf }: Names): string =>
  [change.table, ...new Set(labelsIn(withLabels(lastRowOf(change), nameOf)).toSorted())].join(' ').replace(/[‹›]/g, '');

/** Adds the names of the new rows whose key is a UUID. Of several rows with one UUID, that with the shortest key has made it. */
export function withNewRows({ nameOf, times }: Names, changes: readonly Change[]): Names {
  const added = changes
    .filter(({ before, protocol }) => before === undefined && traitsOf(protocol).hasTransactions)
    .sort((one, other) => uuidsIn(other.key).length - uuidsIn(one.key).length || other.table.localeCompare(one.table));
  const rows = added.flatMap((row) => uuidsIn(row.key).map((id) => [id, nameOfRow(row, { nameOf, times })] as const));
  return { nameOf, times, rows: new Map(rows) };
}

export function factsOf(
  changes: readonly Change[],
  names: Names,
  foreignKeys: readonly ForeignKey[] = [],
): readonly Fact[] {
  const { nameOf } = names;
  const parents = new Map(
    foreignKeys.map((key) => {
      const added = changes.filter(
        ({ service, table, before }) => service === key.service && table === key.target && !before,
      );
      return [
        key,
        new Map(added.map((row) => [String(JSON.parse(lastRowOf(row))[key.targetColumn]), nameOfRow(row, names)])),
      ];
    }),
  );
  /** A number that refers to a new row gets the name of that row. */
  function written(service: string, table: string, row: string): Fields {
    const fields = new Map(fieldsOf(row, names));
    for (const [key, ofKey] of parents) {
      if (key.service !== service || key.table !== table) continue;
      const id = fields.get(key.column)?.join() ?? '';
      const parent = ofKey.get(id);
      if (parent !== undefined) fields.set(key.column, [idToken(id, parent)]);
    }
    return fields;
  }
  return withKeylessUpdates(changes).flatMap((change): Fact[] => {
    const { service, protocol, table, key, before, after, references, ...traits } = change;
    const last = lastRowOf({ before, after });
    // A late job of an earlier case is not the doing of this one.
    if ((before === undefined || after === undefined) && isEarlier(last, nameOf)) return [];
    const row = names.isRewound && before !== undefined && !key.startsWith(KEYLESS) ? key : '';
    const base = {
      store: { service, protocol },
      subject: table,
      row,
      ...traits,
      keys: traitsOf(protocol).effect === 'stores' ? keysOf(change) : [],
      spellings: traitsOf(protocol).hasTransactions ? spellingsIn(last) : undefined,
      ...(after !== undefined && { times: newTimesOf(before, after, names) }),
    };
    if (before === undefined) {
      const newKey = key.startsWith(KEYLESS) || uuidsIn(key).length > 0 ? '' : withLabels(key, nameOf);
      return [{ kind: 'added', owner: '', newKey, fields: written(service, table, last), ...base }];
    }
    const old = fieldsOf(before, names);
    const owner = [...new Set(labelsIn([...old.values()].join()))].sort().join(' ');
    if (after === undefined) return [{ kind: 'removed', owner, fields: new Map(), before: old, ...base }];
    return [
      { kind: 'changed', owner, fields: changedFields(old, written(service, table, after)), before: old, ...base },
    ];
  });
}

/** Only races ask for them, so they are read on demand. */
function newTimesOf(before: string | undefined, after: string, { nameOf }: Names): NonNullable<Fact['times']> {
  let times: ReadonlyMap<string, readonly number[]> | undefined;
  function read() {
    const names = { nameOf, times: { nameOf: () => '' } };
    const old = fieldsOf(before, names);
    return [...fieldsOf(after, names)].map(([path, values]) => {
      const kept = new Set(old.get(path));
      return [
        path,
        values
          .filter((one) => !kept.has(one))
          .map(firstTimeIn)
          .filter(Number.isFinite),
      ] as const;
    });
  }
  return () => (times ??= new Map(read()));
}

function changedFields(before: Fields, after: Fields): Fields {
  const fields = new Map<string, readonly string[]>();
  for (const path of new Set([...before.keys(), ...after.keys()])) {
    const [old = [], now = []] = [before.get(path), after.get(path)];
    const minutes = stepOfTime(old.join(), now.join());
    if (minutes === 0 || old.join('\0') === now.join('\0')) continue;
    // An empty text would count as masked.
    fields.set(path, now.length === 0 ? ['(none)'] : now.map((value) => value || '""'));
    const step = minutes || Number((numberIn(now) - numberIn(old)).toFixed(6));
    if (!Number.isNaN(step) && !isIdColumn(path)) fields.set(path + STEP, [String(step)]);
  }
  return fields;
}

/** Without a primary key, an update shows as one row that went and one that came. */
export function withKeylessUpdates(changes: readonly Change[]): readonly Change[] {
  const keyless = changes.filter(({ key }) => key.startsWith(KEYLESS));
  const paired = groupsOf(keyless, ({ service, table }) => `${service} ${table}`).flatMap((group) => {
    const came = group.filter(({ before }) => before === undefined);
    const went = group
      .filter(({ before }) => before !== undefined)
      .map((change) => {
        if (change.after !== undefined || came.length === 0) return change;
        const parts = lastRowOf(change).split(',');
        const likeness = came.map((row) => parts.filter((part) => lastRowOf(row).includes(part)).length);
        return { ...change, after: came.splice(likeness.indexOf(Math.max(...likeness)), 1)[0]!.after };
      });
    return [...went, ...came];
  });
  return [...changes.filter(({ key }) => !key.startsWith(KEYLESS)), ...paired];
}

/** The numbers and ids that are equal in several of these facts. */
export function sharedBy(facts: readonly Fact[]): Fields {
  const paths = [...new Set(facts.flatMap(({ fields }) => [...fields.keys()]))].filter(
    (path) => !path.endsWith(STEP) && path !== STATUS,
  );
  return new Map(
    paths.flatMap((path) => {
      const values = facts
        .map(({ fields }) => withoutTimes(fields.get(path)?.join() ?? ''))
        .filter((value) => /[\d⟦]/.test(value));
      const distinct = new Set(values).size;
      return distinct === values.length ? [] : [[path, [distinct === 1 ? 'the same' : `${distinct} values`]] as const];
    }),
  );
}

export function sharedFactsOf(facts: readonly Fact[]): readonly Fact[] {
  const written = facts.filter(
    ({ kind, store, expires }) =>
      kind !== 'removed' && !expires && store !== undefined && traitsOf(store.protocol).effect === 'stores',
  );
  return groupsOf(written, nameOfFact).map((rows) => ({
    ...rows[0],
    kind: 'shared',
    owner: '',
    row: '',
    fields: sharedBy(rows),
  }));
}

/** Error pages vary, so only a success has a body. */
export function factOfRead(subject: string, { meaning, code, body }: Status & { body: unknown }, names: Names): Fact {
  const fields = new Map([[STATUS, [String(code)]], ...(meaning === 'ok' ? fieldsOf(body, names) : [])]);
  return { kind: 'read', subject, owner: '', status: { meaning, code }, fields };
}
