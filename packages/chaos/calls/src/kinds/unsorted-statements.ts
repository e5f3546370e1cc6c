import type { RowLock } from '@qflow/protocols/readers';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callsOf, entryIn, firstSampleOf } from '../instruments/harness/reference.ts';
import { type Call, isSameTable } from '../instruments/trace/call.ts';
import { followedUp } from '../judge/judge.ts';
import type { Context } from './attempts/context.ts';
import {
  deadlockCase,
  hasSameRows,
  keysChangedBy,
  type Meeting,
  type Stage,
  stageDeadlock,
  tableOf,
} from './deadlocks/stage.ts';
import { meetsOneRow, unsortedStatementsIn } from './deadlocks/statements.ts';
import type { AtCall, Kind } from './kind.ts';

/**
 * Two runs of `update buses set … where depot = ?` meet the rows in different orders, if other writes move rows between their starts.
 * Almost every such statement can be forced into this deadlock, and it is rare by itself. So it is a note, and each statement gets one case.
 */
export const unsortedStatements: Kind<AtCall, { statements: readonly Call[] }> = {
  name: 'unsorted-statements',
  noun: 'deadlocks of a statement with itself',
  description:
    'Stops an unsorted UPDATE or DELETE between two rows, and moves rows before its duplicate runs. A deadlock is a note. Only for tests and traffic on PostgreSQL.',
  suites: ['races'],
  needs: ['concurrency'],
  async learn({ plain, stores }) {
    const changed = firstSampleOf(plain).facts.filter(({ kind }) => kind === 'changed' || kind === 'removed');
    const changesRow = (call: Call): boolean => changed.some(({ subject }) => isSameTable(subject, tableOf(call)));
    const unsorted = hasSameRows(plain.scenario) ? unsortedStatementsIn(callsOf(plain)).filter(changesRow) : [];
    const definitions = unsorted.length === 0 ? [] : (await stores.schema()).map(({ key }) => key);
    return { statements: unsorted.filter((call) => !meetsOneRow(call, definitions)) };
  },
  plan: ({ statements = [] }) =>
    statements.map((point) => ({
      call: `${nameOfCall(point)}, between its rows`,
      fault: 'with its duplicate on moved rows',
      rank: 4,
      point,
      quota: { of: `deadlocks inside ${point.shape}`, most: 1, isForRun: true },
    })),
  caseOf({ point }, context) {
    const entry = entryIn(context.plain);
    const calls = callsOf(context.plain);
    const meeting: Meeting = {
      scenario: { origin: context.plain.scenario.origin, entries: [entry, entry] },
      names: [entry.name, 'its duplicate'],
      calls: [calls, calls],
      held: 0,
      statement: point,
    };
    return deadlockCase(context, meeting, () => attempt(context, meeting));
  },
};

async function attempt(context: Context, meeting: Meeting): Promise<Attempt | null> {
  const { statement } = meeting;
  const subject = tableOf(statement);
  const found = await stageDeadlock(context, meeting, {
    keys: await keysChangedBy(context, meeting, 0),
    rows: 3,
    onlyWarns: true,
    remark: `further sessions rewrote two rows of ${subject} with their own values`,
    stop: stopAmongMovedRows,
  });
  if (found === null || found.violations.length === 0) return found;
  return { ...found, violations: [followedUp(found.violations[0]!, { end: 'moved-rows', statement })] };
}

/**
 * The statement sees the rows as 1, 2, 3, and waits at row 1. Rows 1 and 2 then move behind row 3, and the statement goes on to wait at
 * row 2. Its duplicate now sees row 3 first.
 */
async function stopAmongMovedRows({ locks, keys, start, untilWaitingFor }: Stage): Promise<RowLock | undefined> {
  const [first = '', second = '', third = ''] = await locks.inStoredOrder(keys);
  const ofFirst = await locks.lock(first);
  if (ofFirst === undefined) return undefined;
  await locks.scanSequentially();
  await start();
  const moved = (await untilWaitingFor([ofFirst])) && (await locks.lock(second));
  if (moved === undefined) return undefined;
  await moved.moveBehind([third]);
  await moved.release();
  const ofSecond = await locks.lock(second);
  if (ofSecond === undefined) return undefined;
  await ofFirst.moveBehind([third]);
  await ofFirst.release();
  return untilWaitingFor([ofSecond]);
}
