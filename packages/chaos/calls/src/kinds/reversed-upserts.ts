import { KEYLESS } from '@qflow/protocols/readers';
import { nameOfCall } from '../cases/case-id.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { firstSampleOf } from '../instruments/harness/reference.ts';
import { isSameTable } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import {
  deadlockCase,
  hasSameRows,
  keysChangedBy,
  type Meeting,
  rowsWrittenBy,
  stageDeadlock,
  stopAtFirstRow,
  tableOf,
  withLockOrder,
} from './deadlocks/stage.ts';
import { locksInGivenOrder } from './deadlocks/statements.ts';
import type { AtCall, Kind } from './kind.ts';
import { REORDERED, variantsOf } from './variant-races.ts';

/**
 * An upsert locks its rows in the order of its values. One request counts `[wren, heron]`, and its reversed copy `[heron, wren]`.
 * If the first waits at the wren while the second takes the heron, each then needs the row of the other.
 */
export const reversedUpserts: Kind<AtCall<{ meeting: number }>, { meetings: readonly Meeting[] }> = {
  name: 'reversed-upserts',
  noun: 'deadlocks inside an upsert',
  description:
    'Stops an upsert of several rows between two of them, while a copy of the request with the reversed list runs. Only for tests and traffic on PostgreSQL.',
  suites: ['races'],
  needs: ['concurrency'],
  learn: async (context) => ({ meetings: await meetingsOf(context) }),
  plan: ({ meetings = [] }) =>
    meetings.map(({ statement }, meeting) => ({
      call: `${nameOfCall(statement)}, between its rows`,
      fault: `with ${REORDERED}`,
      rank: 2,
      point: statement,
      meeting,
    })),
  caseOf(spec, context, { meetings }) {
    const meeting = meetings[spec.meeting]!;
    return deadlockCase(context, meeting, async () => withLockOrder(await attempt(context, meeting), 'given'));
  },
};

async function meetingsOf(context: Context): Promise<readonly Meeting[]> {
  const reversed = (await variantsOf(context)).find(({ names }) => names[1] === REORDERED);
  if (reversed === undefined || !hasSameRows(reversed)) return [];
  const { names, calls } = reversed;
  const { facts } = firstSampleOf(context.plain);
  return calls[0]
    .filter((call) => locksInGivenOrder(call) && call.occurrence === 1)
    .filter((call) => facts.filter(({ subject }) => isSameTable(subject, tableOf(call))).length > 1)
    .map((statement) => ({ scenario: reversed, names, calls, held: 0, statement }));
}

async function attempt(context: Context, meeting: Meeting) {
  const { statement } = meeting;
  const keys = await keysChangedBy(context, meeting, 0);
  const locked = `a further session locked a row of ${tableOf(statement)}`;
  const method = { keys, rows: 2, remark: locked, stop: stopAtFirstRow };
  if (keys.length > 1) return stageDeadlock(context, meeting, method);

  // No session can lock a row that the upsert has yet to insert, and a row without a primary key is known only once it is written.
  const prepare = async (execution: Execution) =>
    (await rowsWrittenBy(context, execution, 0, statement)).flatMap(({ key, after }) =>
      after === undefined ? [] : key.replace(KEYLESS, ''),
    );
  return stageDeadlock(context, meeting, {
    ...method,
    prepare,
    remark: `the request ran once to make its rows, ${locked}`,
  });
}
