/**
 * Races a request that finds a row with its duplicate, where neither finds it.
 *
 * A loan names its painter, and the code adds a painter whom it does not know. The test's fixture has "Vela", so no test runs that
 * insert. The tool sends the loan for "Velq". If that adds a painter, any client can reach this path, and the two loans race there.
 *
 * No value of the caller names the cart of a user, so the tool deletes that row instead. But another part of the application may
 * give each user a cart. A race without the row is therefore only a note.
 */
import type { UsedRow } from '../cases/data.ts';
import { type Entry, type Origin, redeliveryOf } from '../instruments/harness/entry.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { type Call, isAmong } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import { specsOfChanged } from './changed-races.ts';
import type { Kind } from './kind.ts';
import type { RaceSpec } from './pair-races.ts';
import { type ChangedOrders, type ChangedState, changedRaceOf, dataOf, learnChanged } from './races/changed-state.ts';
import { hasWritten, isStopped, probe } from './races/probe.ts';

const MOST_LOOKUPS = 2;

export const missingRowRaces: Kind<RaceSpec, { misses: readonly ChangedOrders[] }> = {
  name: 'missing-row-races',
  noun: 'races without a row',
  description:
    'Where a request looks a row up and finds it, races it with its duplicate with a value that no row has, or else after deleting that row. The second gives only notes.',
  suites: ['races'],
  needs: ['concurrency'],
  async learn(context) {
    const calls = callsOf(context.plain);
    const entry = entryIn(context.plain);
    const data = entry.effect === 'write' && calls.some(isLookup) ? await dataOf(context) : undefined;
    const isEvent = redeliveryOf(entry) !== undefined;
    const misses: ChangedOrders[] = [];
    for (const row of rowsLookedUp(data?.rows ?? [], calls, isEvent).slice(0, MOST_LOOKUPS)) {
      if (!context.log.hasTimeToPlan(`${context.subject.name} without its row of ${row.table}`)) break;
      const state = await stateWithout(context, row, data!.originAfter([{ table: row.table, key: row.key }]), isEvent);
      const orders = state && (await learnChanged(context, state));
      if (orders !== undefined) misses.push(orders);
    }
    return { misses };
  },
  plan: ({ misses = [] }) => specsOfChanged(misses),
  caseOf: (spec, context, { misses }) => changedRaceOf(context, misses[spec.pair]!, spec),
};

/** An update that finds no row may decide on an insert, as a read does. */
const isLookup = ({ kind, shape, isEmpty }: Call): boolean =>
  !isEmpty && (kind === 'read' || shape.startsWith('update ')) && shape.includes(' where ');

const isInsertInto = (table: string, call: Call): boolean =>
  hasWritten(call) && /\b(insert|replace|merge) /.test(call.shape) && isAmong(table, call.writes);

/**
 * The rows that the entry finds by a value of its caller, or as the only child of another row. An id that a database has given
 * out names nothing else, but that of an event comes from its sender.
 */
export function rowsLookedUp(rows: readonly UsedRow[], calls: readonly Call[], isEvent: boolean): readonly UsedRow[] {
  return rows.filter(({ table, naming, askedColumns, onlyChildBy, children, cells }) => {
    const isFound = calls.some((call) => isLookup(call) && isAmong(table, call.touches));
    if (!isFound || calls.some((call) => isInsertInto(table, call))) return false;
    if (naming === undefined) return children.length === 0 && onlyChildBy.some((one) => askedColumns.includes(one));
    const { column, isHeader } = naming;
    const isGivenOut = /^(id|pk|uuid)$/i.test(column) && (!isEvent || /^\d+$/.test(cells[column]!));
    return askedColumns.includes(column) && !isHeader && !isGivenOut;
  });
}

/** @param deleted the origin without that row @param isEvent its signature may rule out another value */
async function stateWithout(
  context: Context,
  row: UsedRow,
  deleted: Origin,
  isEvent: boolean,
): Promise<ChangedState | undefined> {
  const { table, naming, children } = row;
  const { origin } = context.plain.scenario;
  if (naming?.fresh !== undefined) {
    const check = await checkBeforeInsert(context, table, origin, naming.fresh);
    const column = `${table}.${naming.column}`;
    const change = `with a value of ${column} that no row has`;
    if (check) return { partner: `its duplicate with a new ${column}`, change, origin, entry: naming.fresh, check };
    // The application has refused the value, or needs no row for it. Only a signature may be the reason.
    if (!isEvent) return undefined;
  }
  const check = children.length === 0 && (await checkBeforeInsert(context, table, deleted, entryIn(context.plain)));
  const partner = `its duplicate without its row of ${table}`;
  return check
    ? { partner, change: `with its row of ${table} deleted`, origin: deleted, check, withoutRowOf: table }
    : undefined;
}

/** The call that misses the row. Undefined unless the entry then adds one, and its duplicate does not. */
async function checkBeforeInsert(
  context: Context,
  table: string,
  origin: Origin,
  entry: Entry,
): Promise<Call | undefined> {
  const [first, second] = (await probe(context, origin, [entry, entry])) ?? [];
  if (first === undefined || isStopped(first) || second?.calls.some((call) => isInsertInto(table, call)))
    return undefined;
  const insert = first.calls.findIndex((call) => isInsertInto(table, call));
  return first.calls.slice(0, Math.max(0, insert)).findLast(({ touches }) => isAmong(table, touches));
}
