import { traitsOf } from '@qflow/protocols';
import { type Call, isAmong, isSameTable, plainTable } from '../../instruments/trace/call.ts';

// The order in which one statement of PostgreSQL locks its rows, as far as its shape tells.

const isCandidate = ({ protocol, isEmpty, isOfJob, outcome, hasSeveralStatements }: Call): boolean =>
  traitsOf(protocol).offersRowLocks === true && outcome === 'ok' && !isEmpty && !isOfJob && !hasSeveralStatements;

const upsert = /\binsert into .* on conflict\b.* do update\b/;
const updateFromList = /\bupdate .* from (\(values\b|\(select unnest\b|unnest\b)/;
const orderedLock = /\border by .* for (no key )?update\b(?!.*\b(skip locked|nowait)\b)/;
const anyLock = / for (no key )?update\b/;
const byId = /\b(where|and) \(*([\w.]+\.)?id = \?(?!.* or )/;

/** An upsert, or an UPDATE from a list: it follows the order of its values. */
export const locksInGivenOrder = (call: Call): boolean =>
  isCandidate(call) && (upsert.test(call.shape) || updateFromList.test(call.shape));

/** `select … order by id for update`, also as a subquery. With SKIP LOCKED or NOWAIT it waits for nobody. */
export const locksInSortedOrder = (call: Call): boolean =>
  isCandidate(call) && orderedLock.test(call.shape) && !byId.test(call.shape);

/** The UPDATEs and DELETEs that lock rows as their scan meets them, and whose transaction has not locked in that table before. */
export function unsortedStatementsIn(calls: readonly Call[]): readonly Call[] {
  return calls.filter((call, place) => {
    const { shape, connection, occurrence, writes } = call;
    if (!isCandidate(call) || occurrence > 1 || !/^(update|delete) /.test(shape)) return false;
    if (anyLock.test(shape) || byId.test(shape) || locksInGivenOrder(call)) return false;
    const own = calls.slice(0, place).filter((one) => one.connection === connection);
    const transaction = own.slice(own.findLastIndex(({ isInTransaction }) => !isInTransaction) + 1);
    return !transaction.some((one) => locksInSortedOrder(one) && one.touches[0] === writes[0]);
  });
}

/** The unsorted statements of one entry, in the tables that the other entry locks in a sorted order. */
export function unsortedAgainstSorted(own: readonly Call[], other: readonly Call[]): readonly Call[] {
  const sorted = other.filter(locksInSortedOrder).flatMap(({ touches }) => touches);
  return unsortedStatementsIn(own).filter(({ writes: [table = ''] }) => isAmong(plainTable(table), sorted));
}

/**
 * Whether a statement asks for one value of each column of a unique index, and so meets one row at most.
 * @param definitions those of the store's schema, as in `UNIQUE INDEX ON public.pages USING btree (site, slug)`
 */
export function meetsOneRow({ shape, writes: [table = ''] }: Call, definitions: readonly string[]): boolean {
  const conditions = shape.split(' where ').slice(1).join(' where ');
  if (/ or |\bselect /.test(conditions)) return false;
  const fixed = [...conditions.matchAll(/(\w+) = \?/g)].map(([, column]) => column);
  return definitions.some((definition) => {
    const plain = definition.toLowerCase().replaceAll('"', '');
    const [, indexed = '', columns = ''] =
      /^unique index on (?:only )?(\S+) using \w+ \(([\w, ]+)\)$/.exec(plain) ?? [];
    return isSameTable(indexed, table) && columns.split(', ').every((column) => fixed.includes(column));
  });
}
