/**
 * Races a request with its duplicate under the other value of a stored flag, where that value turns a check on.
 *
 * A network has `enforce_unique = false` in its test, so it takes one address twice. The tool sets the flag, and sends both again. Now
 * the first is accepted and the second refused, so the flag guards a check, and the two race there. A flag that refuses the first, or
 * that makes a request crash, gets no case.
 */
import type { RowEdit } from '@qflow/protocols/readers';
import type { UsedRow } from '../cases/data.ts';
import { isIdColumn } from '../instruments/effects/facts.ts';
import { isNamedRule } from '../instruments/effects/guesses.ts';
import { callsOf, firstSampleOf } from '../instruments/harness/reference.ts';
import { type Call, isAmong } from '../instruments/trace/call.ts';
import { specsOfChanged, uncheckedDuplicateOf } from './changed-races.ts';
import type { Kind } from './kind.ts';
import { limitOf, nearLimitOf } from './limit-races.ts';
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

const MOST_FLAGS = 2;

/** MySQL stores a boolean as a number. */
const OTHER_VALUE = new Map([
  ['true', 'false'],
  ['false', 'true'],
  ['1', '0'],
  ['0', '1'],
]);

export const flagRaces: Kind<RaceSpec, { flags: readonly ChangedOrders[] }> = {
  name: 'flag-races',
  noun: 'races under another flag',
  description:
    'Where a request reads a flag with a name such as `enforce_unique` or `allow_backorder`, gives it the other value. If a repeat is then refused, races the last accepted one with its duplicate.',
  suites: ['races'],
  needs: ['concurrency'],
  async learn(context) {
    const { plain, subject, log } = context;
    const data = (await uncheckedDuplicateOf(context)) && (await dataOf(context));
    if (data === undefined) return { flags: [] };
    const changed = firstSampleOf(plain).facts.flatMap(({ kind, fields }) =>
      kind === 'changed' ? [...fields.keys()] : [],
    );
    // The flag may turn on a limit that the repeats have not met without it.
    const near = (await limitOf(context)) ? undefined : await nearLimitOf(context);
    const flags: ChangedOrders[] = [];
    for (const { column, edit } of flipsOf(data.rows, callsOf(plain), changed).slice(0, MOST_FLAGS)) {
      const partner = `its duplicate under the other value of ${edit.table}.${column}`;
      if (!log.hasTimeToPlan(`${subject.name} against ${partner}`)) break;
      const edits = [edit, ...(near?.edits ?? [])];
      const found = await beforeRefusal(context, data.originAfter(edits), near ? mostRepeatsOf(context) : 0);
      if (found === undefined) continue;
      const change = describeChange(edits, found.repeats);
      const orders = await learnChanged(context, { partner, change, origin: found.origin });
      if (orders !== undefined) flags.push(orders);
    }
    return { flags };
  },
  plan: ({ flags = [] }) => specsOfChanged(flags),
  caseOf: (spec, context, { flags }) => changedRaceOf(context, flags[spec.pair]!, spec),
};

/** The edits that give each flag of these rows its other value. @param changed the columns that the entry itself changes */
export function flipsOf(rows: readonly UsedRow[], calls: readonly Call[], changed: readonly string[]) {
  const isRead = (table: string, column: string): boolean =>
    calls.some(
      ({ touches, shape }) =>
        isAmong(table, touches) && (/(select |, |\.)\*|…/.test(shape) || shape.includes(column.toLowerCase())),
    );
  return rows.flatMap(({ table, key, cells }) =>
    Object.entries(cells).flatMap(([column, cell]) => {
      const other = OTHER_VALUE.get(cell);
      const isFlag = isNamedRule(column) && !isIdColumn(column) && !changed.includes(column);
      if (other === undefined || !isFlag || !isRead(table, column)) return [];
      return { column, edit: { table, key, cells: { [column]: other } } satisfies RowEdit };
    }),
  );
}
