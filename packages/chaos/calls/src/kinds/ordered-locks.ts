import type { RowLock } from '@qflow/protocols/readers';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Context } from './attempts/context.ts';
import {
  deadlockCase,
  hasSameRows,
  keysChangedBy,
  type Meeting,
  type Stage,
  stageDeadlock,
  stopAtFirstRow,
  tableOf,
  withLockOrder,
} from './deadlocks/stage.ts';
import { unsortedAgainstSorted } from './deadlocks/statements.ts';
import type { AtCall, Kind } from './kind.ts';
import { pairsOf } from './pair-races.ts';
import type { Orders } from './races/orders.ts';

/**
 * A sorted lock protects nothing from a statement that does not sort. One entry runs `select … from pages order by id for update`, and
 * its partner `update pages set … where site = ?`. That update follows the order in which the rows are stored, and each change of a row
 * moves it. Once page 1 lies behind page 2, the two take their locks in opposite orders.
 */
export const orderedLocks: Kind<AtCall<{ meeting: number }>, { meetings: readonly Meeting[] }> = {
  name: 'ordered-locks',
  noun: 'deadlocks with a sorted lock',
  description:
    'Stops an unsorted UPDATE or DELETE between two rows, while a partner locks the same rows with `ORDER BY … FOR UPDATE`. Only for tests and traffic on PostgreSQL.',
  suites: ['races'],
  needs: ['concurrency'],
  learn: async (context) => ({ meetings: (await pairsOf(context)).filter(hasSameRows).flatMap(meetingsIn) }),
  plan: ({ meetings = [] }) =>
    meetings.map(({ statement, names, held }, meeting) => ({
      call: `(${names[held]}) ${nameOfCall(statement)}, between its rows`,
      fault: `with ${names[1 - held]}`,
      rank: 2,
      point: statement,
      meeting,
    })),
  caseOf(spec, context, { meetings }) {
    const meeting = meetings[spec.meeting]!;
    return deadlockCase(context, meeting, async () => withLockOrder(await attempt(context, meeting), 'stored'));
  },
};

function meetingsIn(pair: Orders): readonly Meeting[] {
  const { names, calls, follows } = pair;
  return (follows ? [] : pair.held).flatMap((held) => {
    const statements = unsortedAgainstSorted(calls[held], calls[held === 0 ? 1 : 0]);
    return statements.map((statement) => ({ scenario: pair, names, calls, held, statement }));
  });
}

/** The shape does not tell which row the sorted lock takes first, so each of the two is moved behind the other in turn. */
async function attempt(context: Context, meeting: Meeting): Promise<Attempt | null> {
  const own = await keysChangedBy(context, meeting, meeting.held);
  const ofPartner = await keysChangedBy(context, meeting, 1 - meeting.held);
  const common = own.filter((key) => ofPartner.includes(key));
  // A statement that stores the values which its rows have already shows no key.
  const keys = endsOf([common, own].find(({ length }) => length > 0) ?? ofPartner);
  const remark = `a further session rewrote a row of ${tableOf(meeting.statement)} with its own values and locked another`;
  const withLast = (last: number) =>
    stageDeadlock(context, meeting, { keys, rows: 2, remark, stop: (stage) => stopWithLast(stage, last) });
  const first = await withLast(0);
  return first === null || first.violations.length > 0 ? first : withLast(1);
}

/**
 * The lowest and the highest key, of which a lock in the order of the keys takes one first. With two rows from the middle, the partner
 * would wait at an earlier row, and hold nothing that the statement needs.
 */
export function endsOf(keys: readonly string[]): readonly string[] {
  const numberOf = (key: string): number => Number(key.slice(1, -1));
  // The sort is stable, so keys that are no numbers keep the order of their texts.
  const sorted = keys.toSorted().toSorted((one, other) => numberOf(one) - numberOf(other) || 0);
  return sorted.filter((_, place) => place === 0 || place === sorted.length - 1);
}

async function stopWithLast(stage: Stage, last: number): Promise<RowLock | undefined> {
  const { locks, keys } = stage;
  const moved = await locks.lock(keys[last]!);
  if (moved === undefined) return undefined;
  await moved.moveBehind(keys);
  await moved.release();
  await locks.scanSequentially();
  return stopAtFirstRow(stage);
}
