import { HEADERS } from '@qflow/adapters';
import { groupsOf } from '@qflow/core';
import type { Pair } from '../../cases/subject.ts';
import { redeliveryOf } from '../../instruments/harness/entry.ts';
import { jsonIn } from '../../instruments/http/message.ts';
import { changedCells } from '../../plan/effects.ts';
import { type Exchange, footprintIn, isSuccess, type Write } from '../../plan/model/exchange.ts';
import { type Invocation, lacksResponse } from '../../plan/model/invocation.ts';
import { withHeaders, withValues } from '../../plan/model/values.ts';
import type { Replayable } from './replayable.ts';
import type { Replayer } from './replayer.ts';

const MOST_EVENTS = 3;

/**
 * Pairs an event with those that other tests send to its endpoint, and that give one of its columns another value.
 *
 * `test_change` delivers "plan.changed", which stores the state `running`. `test_end` delivers "plan.ended", which stores `ended`.
 * In the first test, the second event gets the customer of that test. It keeps its own id, time and signature.
 */
export function otherEventsOf({ ofAllTests = [] }: Replayable, replayer: Replayer, own: Write): readonly Pair[] {
  const entry = replayer.entryOf(own);
  if (redeliveryOf(entry) === undefined || lacksResponse(own.invocation)) return [];
  const others = ofAllTests.filter((one) => isSuccess(one) && one.endpoint === own.endpoint && one.test !== own.test);
  const rivals = others.filter((one) => disputesOf(own, one).length > 0);
  return groupsOf(rivals, (one) => disputesOf(own, one).join())
    .slice(0, MOST_EVENTS)
    .map(([other]) => ({
      names: [own.endpoint, `that of ${other.test}`],
      origin: entry.origin,
      entries: [entry, replayer.variantOf(own, inTestOf(own, other))],
      held: [],
    }));
}

/** The values that `other` leaves where `own` leaves different ones. A removed row differs from any change in its table. */
export function disputesOf(own: Pick<Exchange, 'changes'>, other: Pick<Exchange, 'changes'>): readonly string[] {
  const pairs = own.changes.flatMap((one) =>
    other.changes.flatMap((next) => (next.table === one.table ? { one, next } : [])),
  );
  const all = pairs.flatMap(({ one, next }) => {
    if (one.before === undefined || next.before === undefined) return [];
    if (one.after === undefined || next.after === undefined) return one.after === next.after ? [] : one.table;
    const [ofOwn, ofOther] = [one, next].map(({ after }) => Object(jsonIn(after!)));
    const columns = changedCells(one).flatMap(({ column, holdsTime }) => (holdsTime ? [] : column));
    return columns
      .filter((column) => changedCells(next).some((cell) => cell.column === column))
      .filter((column) => JSON.stringify(ofOwn[column]) !== JSON.stringify(ofOther[column]))
      .map((column) => `${one.table}.${column} ${JSON.stringify(ofOther[column])}`);
  });
  return [...new Set(all)].sort();
}

/** Each value that names a row gets the value of the row that `own` has in that table. */
function inTestOf(own: Write, other: Exchange): Invocation {
  const { rows } = footprintIn(own);
  const texts = new Map(
    footprintIn(other).namings.map(({ value, row, column }) => [
      value.place,
      rows.find(({ table }) => table === row.table)?.cells[column],
    ]),
  );
  const { invocation, route } = other;
  const borrowed = withValues({ invocation, route }, ({ part, place }) =>
    part === 'header' ? undefined : texts.get(place),
  );
  const ofPause = [HEADERS.token, HEADERS.context].flatMap((name) =>
    name in own.invocation.headers ? [[name, own.invocation.headers[name]]] : [],
  );
  return withHeaders(borrowed, Object.fromEntries(ofPause)).invocation;
}
