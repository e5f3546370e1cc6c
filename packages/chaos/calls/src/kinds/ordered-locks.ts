import type { RowLock } from '@qflow/protocols/readers';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { isAmong } from '../instruments/trace/call.ts';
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
import { locksInSortedOrder, unsortedStatementsIn } from './deadlocks/statements.ts';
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
    const sorted = calls[held === 0 ? 1 : 0].filter(locksInSortedOrder).flatMap(({ touches }) => touches);
    return unsortedStatementsIn(calls[held])
      .filter((statement) => isAmong(tableOf(statement), sorted))
      .map((statement) => ({ scenario: pair, names, calls, held, statement }));
  });
}

/** The shape does not tell which row the sorted lock takes first, so each of the two is moved behind the other in turn. */
async function attempt(context: Context, meeting: Meeting): Promise<Attempt | null> {
  const own = await keysChangedBy(context, meeting, meeting.held);
  const ofPartner = await keysChangedBy(context, meeting, 1 - meeting.held);
  const common = own.filter((key) => ofPartner.includes(key));
  const keys = (common.length > 0 ? common : own).toSorted();
  const remark = `a further session rewrote a row of ${tableOf(meeting.statement)} with its own values and locked another`;
  const withLast = (last: number) =>
    stageDeadlock(context, meeting, { keys, rows: 2, remark, stop: (stage) => stopWithLast(stage, last) });
  const first = await withLast(0);
  return first === null || first.violations.length > 0 ? first : withLast(1);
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
