/**
 * Races the last request that a limit allows, where the test stays far below that limit.
 *
 * A test orders 2 of 10 portions. The order reads `dishes`, and lowers `portions` by 2, and so does its duplicate. Repeats show that the
 * sixth order is refused, so the race between the fifth and the sixth starts after four orders. With 1,000 portions that would take
 * too long. The tool then moves every number of the order by as many steps as the repeats would have: `portions` to 2, and `sold` to 998.
 */
import { groupsOf } from '@qflow/core';
import type { RowEdit } from '@qflow/protocols/readers';
import type { UsedRow } from '../cases/data.ts';
import { type Fact, isIdColumn, STEP } from '../instruments/effects/facts.ts';
import { isNamedLimit, isNamedNote } from '../instruments/effects/guesses.ts';
import { spellingOf } from '../instruments/effects/names.ts';
import { isStamp } from '../instruments/effects/noise.ts';
import { callsOf, firstSampleOf } from '../instruments/harness/reference.ts';
import { type Call, isAmong, isSameTable } from '../instruments/trace/call.ts';
import { type Context, once } from './attempts/context.ts';
import { specsOfChanged, uncheckedDuplicateOf } from './changed-races.ts';
import type { Kind } from './kind.ts';
import type { RaceSpec } from './pair-races.ts';
import {
  beforeRefusal,
  type ChangedOrders,
  changedRaceOf,
  dataOf,
  describeChange,
  learnChanged,
  mostRepeatsOf,
} from './races/changed-state.ts';
import { damagedTablesOf } from './races/damaged-tables.ts';
import type { Orders } from './races/orders.ts';

/** A stored number that each request moves by the same step. */
export interface Counter {
  readonly table: string;
  readonly key: string;
  readonly column: string;
  readonly value: number;
  readonly step: number;
}

/** The things that an entry uses up. */
export interface Usage {
  readonly counters: readonly Counter[];
  /** The tables that it reads, and then adds a row to. */
  readonly listed: readonly string[];
  /** Of those, the tables that it counts or sums. */
  readonly counted: readonly string[];
}

export const limitRaces: Kind<RaceSpec, { limits: readonly ChangedOrders[]; duplicate?: Orders }> = {
  name: 'limit-races',
  noun: 'races at a limit',
  description:
    'Where a request moves a number or counts rows, repeats it or moves that number until it is refused, and races the last accepted one with its duplicate.',
  suites: ['races'],
  needs: ['concurrency'],
  async learn(context) {
    const limit = await limitOf(context);
    return { limits: limit ? [limit] : [], ...(limit && { duplicate: (await uncheckedDuplicateOf(context))! }) };
  },
  plan: ({ limits = [] }) => specsOfChanged(limits),
  caseOf(spec, context, { limits, duplicate }) {
    const race = changedRaceOf(context, limits[spec.pair]!, spec);
    const tables = countersIn(firstSampleOf(context.plain).facts).map(({ table }) => table);
    // A lost update of the number has the same cause, and shows without any limit.
    const hasLostUpdate = () => damagedTablesOf(duplicate!).some((table) => isAmong(table, tables));
    return { ...race, isEquivalent: () => hasLostUpdate() || race.isEquivalent?.() === true };
  },
};

export const limitOf = once(async (context): Promise<ChangedOrders | undefined> => {
  const near = await nearLimitOf(context);
  if (near === undefined || !context.log.hasTimeToPlan(`${context.subject.name} at a limit`)) return undefined;
  const { edits, subject } = near;
  const start = edits.length === 0 ? context.plain.scenario.origin : (await dataOf(context))!.originAfter(edits);
  const found = await beforeRefusal(context, start, mostRepeatsOf(context));
  if (found === undefined) return undefined;
  const change = describeChange(edits, found.repeats);
  if (change === '') return undefined;
  return learnChanged(context, { partner: `its duplicate at the limit of ${subject}`, change, origin: found.origin });
});

/** Undefined where the entry uses nothing up. Otherwise the edits that bring it within a few repeats of a limit, which may be none. */
export const nearLimitOf = once(async (context: Context) => {
  const duplicate = await uncheckedDuplicateOf(context);
  if (duplicate === undefined) return undefined;
  const { plain, subject } = context;
  const usage = usageOf(callsOf(plain), firstSampleOf(plain).facts, firstSampleOf(duplicate.serial[0]).facts);
  const isData = ({ table, column }: Counter): boolean =>
    !isNamedNote(column) && !(subject.noise && isStamp(subject.noise, table, column));
  const counters = usage.counters.filter(isData);
  const listed = usage.listed.filter((table) => !isAmong(table, subject.noise?.logs ?? []));
  if (counters.length + listed.length === 0) return undefined;
  const { rows } = (await dataOf(context))!;
  const [counter] = counters.filter(({ table }) => callsOf(plain).some((call) => isAmong(table, call.touches)));
  const table = listed.find((one) => usage.counted.includes(one) || capacityOf(one, rows) !== undefined);
  const name = counter ? `${counter.table}.${counter.column}` : table;
  if (name === undefined) return undefined;
  return { subject: name, edits: editsTowardsLimit({ ...usage, counters, listed }, rows, mostRepeatsOf(context)) };
});

function countersIn(facts: readonly Fact[]): readonly Counter[] {
  return facts
    .filter(({ kind, expires, isOfQueueLibrary }) => kind === 'changed' && !expires && !isOfQueueLibrary)
    .flatMap((fact) =>
      [...fact.fields].flatMap(([path, step]): Counter | [] => {
        const name = path.slice(0, -STEP.length);
        // A time has a step too, but no number before it.
        const value = path.endsWith(STEP) ? Number(fact.before?.get(name)?.join()) : Number.NaN;
        const counter = { table: fact.subject, key: fact.row ?? '', column: spellingOf(fact, name), value };
        return Number.isFinite(value) && Number(step) !== 0 ? { ...counter, step: Number(step) } : [];
      }),
    );
}

/** @param once the effect of the entry @param twice that of the entry and its duplicate */
export function usageOf(calls: readonly Call[], once: readonly Fact[], twice: readonly Fact[]): Usage {
  const isDoubled = ({ table, key, column, step }: Counter): boolean =>
    countersIn(twice).some(
      (one) => one.table === table && one.key === key && one.column === column && rounded(2 * step) === one.step,
    );
  const added = once.flatMap(({ kind, subject }) => (kind === 'added' ? subject : []));
  function checksOf(table: string): readonly Call[] {
    const insert = calls.findIndex(({ kind, writes }) => kind === 'write' && isAmong(table, writes));
    const isCheck = ({ kind, shape }: Call): boolean => kind === 'read' || /\bselect\b/.test(shape);
    return calls.slice(0, insert + 1).filter((call) => isCheck(call) && isAmong(table, call.touches));
  }
  const listed = [...new Set(added)].filter((table) => checksOf(table).length > 0);
  return {
    counters: countersIn(once).filter(isDoubled),
    listed,
    counted: listed.filter((table) => checksOf(table).some(({ shape }) => /\b(count|sum)\(/.test(shape))),
  };
}

/** None where repeats reach the limit, or where edits would leave some part of the state behind. */
export function editsTowardsLimit(
  { counters, listed, counted }: Usage,
  rows: readonly UsedRow[],
  mostRepeats: number,
): readonly RowEdit[] {
  const rowOf = ({ table, key }: Counter) => rows.find((row) => isSameTable(row.table, table) && row.key === key);
  const skipped = Math.min(...counters.map((one) => stepsLeftOf(one, counters, rowOf(one)))) - 1;
  if (skipped <= mostRepeats) return [];
  // A sum over the added rows, or a number in another store, may be the true check, and would stay where it is.
  if (Number.isFinite(skipped) && counted.length === 0 && counters.every(rowOf))
    return groupsOf(counters, ({ table, key }) => `${table} ${key}`).map((ofRow) => ({
      table: ofRow[0].table,
      key: ofRow[0].key,
      cells: Object.fromEntries(
        ofRow.map(({ column, value, step }) => [column, String(rounded(value + skipped * step))]),
      ),
    }));

  const [capacity] = counters.length > 0 ? [] : listed.flatMap((table) => capacityOf(table, rows) ?? []);
  if (capacity === undefined || capacity.value - capacity.used - 1 <= mostRepeats) return [];
  const { row, column, used } = capacity;
  return [{ table: row.table, key: row.key, cells: { [column]: String(used + 1) } }];
}

/** A falling number ends at zero, and a rising one at a limit in its row. Infinite without such an end. */
function stepsLeftOf({ value, step }: Counter, all: readonly Counter[], row: UsedRow | undefined): number {
  const fixed = limitsIn(row).filter((limit) => all.every(({ column }) => column !== limit.column));
  const ends = step < 0 ? [0] : fixed.map((limit) => limit.value);
  return Math.min(...ends.map((end) => Math.floor(rounded((end - value) / step))).filter((steps) => steps > 0));
}

/** The number in a row that may bound its children in this table, such as `events.capacity` for `tickets`. */
function capacityOf(table: string, rows: readonly UsedRow[]) {
  return rows
    .flatMap((row) => {
      const used = row.children.filter((child) => isSameTable(child, table)).length;
      return limitsIn(row).map((limit) => ({ ...limit, row, used }));
    })
    .find(({ row, value, used }) => !isSameTable(row.table, table) && Number.isInteger(value) && value > used);
}

const limitsIn = (row: UsedRow | undefined) =>
  Object.entries(row?.cells ?? {})
    .filter(([column, cell]) => isNamedLimit(column) && !isIdColumn(column) && /^\d+(\.\d+)?$/.test(cell))
    .map(([column, cell]) => ({ column, value: Number(cell) }));

/** To the digits of a fact's step. */
const rounded = (value: number): number => Number(value.toFixed(6));
