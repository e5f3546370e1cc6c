import { KEYLESS, type RowLock, type RowLocks } from '@qflow/protocols/readers';
import { type Attempt, type Case, NOTHING } from '../../cases/case.ts';
import { callSteps, requestStep, responseStep, type Step } from '../../cases/steps.ts';
import type { Violation } from '../../cases/violation.ts';
import type { Scenario } from '../../instruments/harness/entry.ts';
import { type Execution, LETTERS } from '../../instruments/harness/execution.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import { storesOf } from '../../instruments/rewind/stores.ts';
import type { Change } from '../../instruments/state/stores.ts';
import { brief, type Call, isSameTable, plainTable } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { judge } from '../../judge/judge.ts';
import { endsOf, lanesOf } from '../../judge/record.ts';
import type { Context } from '../attempts/context.ts';
import { caseRequest } from '../attempts/request.ts';
import { retryAfterRace } from '../races/retries.ts';

// Shows a deadlock inside one statement. Without help, two such statements meet once in hundreds of tries.
//
// 1. The proxy holds A just before its statement. Further sessions lock some of its rows, and the proxy lets it go on.
// 2. The statement now waits at one row, while it still needs another.
// 3. B takes that other row, and then waits for one of A.
// 4. The further session ends. A gets its row, and goes on to that of B. PostgreSQL finds the deadlock, and fails one of the two.
//
// Only that error of the server counts, and only where it reaches the client. The three kinds differ in step 1.

/** Two entries, of which one has the statement that is stopped between two rows. */
export interface Meeting {
  readonly scenario: Scenario;
  readonly names: readonly [string, string];
  /** Of each entry alone. */
  readonly calls: readonly [readonly Call[], readonly Call[]];
  readonly held: 0 | 1;
  readonly statement: Call;
}

/** The means of a kind, while the statement is held before the server. */
export interface Stage {
  readonly locks: RowLocks;
  readonly keys: readonly string[];
  /** Lets the statement run. */
  start(): Promise<void>;
  /** Resolves with the lock that the statement waits for. Undefined: it has needed none of them. */
  untilWaitingFor(locks: readonly RowLock[]): Promise<RowLock | undefined>;
}

export interface Method {
  /** The keys of rows that the statement locks. Copies of the first one make up for those that are missing. */
  readonly keys: readonly string[];
  readonly rows: number;
  /** The part of the further sessions, for the finding. */
  readonly remark: string;
  /** Its deadlock would only be a note, so no verdict needs it. */
  readonly onlyWarns?: true;
  /** Changes the state before the race. */
  prepare?(execution: Execution): Promise<readonly string[]>;
  /** Resolves with the one lock that is left, and for which the statement waits. */
  stop(stage: Stage): Promise<RowLock | undefined>;
}

export const tableOf = ({ writes }: Call): string => plainTable(writes[0] ?? '');

/** Only a rewind gives each run the same rows, and removes copies. */
export const hasSameRows = ({ origin }: Scenario): boolean => origin.isRewound === true;

export const deadlockCase = (context: Context, { scenario, calls }: Meeting, attempt: Case['attempt']): Case => ({
  requests: calls.map((own, lane) => caseRequest(context, scenario, own, lane)),
  attempt: context.verifier.checked(attempt, false),
});

/** Runs one entry, and resolves with the rows that it has written in the table of the statement. */
export async function rowsWrittenBy(context: Context, execution: Execution, lane: number, statement: Call) {
  await execution.complete(lane);
  const isOfStatement = ({ service, table }: Change): boolean =>
    service === statement.dependency && isSameTable(table, tableOf(statement));
  return (await context.stores.changes()).filter(isOfStatement);
}

/** The keys of the rows that one entry changes or deletes in that table, when it runs alone. Only a primary key outlasts a rewind. */
export async function keysChangedBy(context: Context, { scenario, statement }: Meeting, lane: number) {
  const rows = await rowsWrittenBy(context, await context.sampler.begin(scenario), lane, statement);
  return rows.filter(({ before, key }) => before !== undefined && !key.startsWith(KEYLESS)).map(({ key }) => key);
}

/** Locks two rows, and keeps the one that the statement meets first. */
export async function stopAtFirstRow({ locks, keys, start, untilWaitingFor }: Stage): Promise<RowLock | undefined> {
  const both = [await locks.lock(keys[0]!), await locks.lock(keys[1]!)].filter((lock) => lock !== undefined);
  if (both.length < 2) return undefined;
  await start();
  const first = await untilWaitingFor(both);
  await both.find((lock) => lock !== first)!.release();
  return first;
}

/** Its violations are the errors of a deadlock. Null: the statement was not sent. */
export async function stageDeadlock(context: Context, meeting: Meeting, method: Method): Promise<Attempt | null> {
  const { application, run, sampler } = context;
  const { statement } = meeting;
  const table = tableOf(statement);
  const isDue = !method.onlyWarns;
  const execution = await sampler.begin(meeting.scenario);
  const keys = [...((await method.prepare?.(execution)) ?? method.keys)].slice(0, method.rows);
  const [original] = keys;
  const store = (await storesOf(application, run.cluster)).find(({ name }) => name === statement.dependency);
  const locks = original === undefined ? undefined : await store?.own.openRowLocks(statement.database, table, original);
  if (locks === undefined)
    return leftOut(
      context,
      statement,
      `the run's own server shows no row of ${table} that it changes and that has a primary key`,
      isDue,
    );
  try {
    const copies = method.rows - keys.length;
    while (keys.length < method.rows) {
      const copy = await locks.copy(original!);
      if (copy === undefined)
        return leftOut(context, statement, `the constraints of ${table} allow no copy of its row`, isDue);
      keys.push(copy);
    }
    const copied =
      copies === 0 ? '' : `the tool added ${copies === 1 ? 'a copy' : `${copies} copies`} of a row of ${table}, `;
    const met = await meet(context, execution, meeting, { locks, keys }, { ...method, remark: copied + method.remark });
    // Code that expects exactly one row fails on the added rows, before its statement. A missed call would leave its path untested.
    if (met === null && (copies > 0 || method.prepare !== undefined)) {
      const why = `the request does not send it once the tool has added rows to ${table}`;
      return leftOut(context, statement, why, isDue && copies === 0);
    }
    return met;
  } finally {
    await locks.close();
  }
}

/** @param isDue the statement may deadlock, so its entry is only partial without this case */
function leftOut({ log }: Context, statement: Call, why: string, isDue: boolean): Attempt {
  log[isDue ? 'miss' : 'leaveOut'](`deadlocks inside "${brief(statement)}"`, why);
  return { ...NOTHING, isLeftOut: true };
}

async function meet(
  context: Context,
  execution: Execution,
  meeting: Meeting,
  rows: Pick<Stage, 'locks' | 'keys'>,
  { stop, remark, onlyWarns }: Method,
): Promise<Attempt | null> {
  const { recorder, requester } = context;
  const { held, statement, scenario } = meeting;
  const other = 1 - held;
  const { tookMs } = await requester.profileOf(scenario.entries[other]!);
  const withinMs = WAITS.hold.mostMs + 2 * tookMs;
  const send = (lane: number) => execution.sendWithoutRetries(lane);
  const { request: first, isTrapped } = await sendIntoTrap(context, statement, 'hold-request', () => send(held));
  if (!isTrapped) return null;
  const stopped = recorder.trapped!;
  const start = () => recorder.tap.release('deliver');
  async function untilWaitingFor(locks: readonly RowLock[]): Promise<RowLock | undefined> {
    let awaited: RowLock | undefined;
    async function isWaitingOrOver(): Promise<boolean> {
      for (const lock of locks) if (await lock.isAwaited()) awaited = lock;
      return awaited !== undefined || recorder.trace.some(({ id }) => id === stopped.id);
    }
    await recorder.until('lock', isWaitingOrOver, withinMs);
    return awaited;
  }
  const lock = await stop({ ...rows, start, untilWaitingFor });
  if (lock === undefined) {
    await rows.locks.releaseAll();
    await start();
    await first;
    await execution.rest();
    return leftOut(context, statement, 'the tool could not stop that statement between two of its rows', !onlyWarns);
  }

  const before = [...recorder.trace];
  let hasEnded = false;
  const both = Promise.all([first, send(other).finally(() => (hasEnded = true))]);
  both.catch(() => undefined);
  await recorder.until('lock', async () => hasEnded || (await rows.locks.countWaiting()) > 1, withinMs);
  const releasedNs = recorder.nowMs * 1e6;
  await lock.release();
  await both;
  recorder.touch();
  await execution.rest();
  const steps = stepsOf(context, execution, meeting, { stopped, before, releasedNs }, remark);
  return attemptOf(execution, meeting, [...steps, ...(await retryAfterRace(context, execution))], remark);
}

interface Course {
  readonly stopped: Call;
  /** The calls of the held entry before that one. */
  readonly before: readonly Call[];
  readonly releasedNs: number;
}

/** After the release both requests run, and their calls cannot be told apart. So the steps end with the two statements that wait. */
function stepsOf(
  { recorder }: Context,
  execution: Execution,
  { held }: Meeting,
  { stopped, before, releasedNs }: Course,
  remark: string,
): readonly Step[] {
  const { words } = execution;
  const other = held === 0 ? 1 : 0;
  const later = recorder.trace.filter((call) => !before.includes(call));
  const shown = later.filter(({ startNs }) => startNs < releasedNs);
  const laneOf = ({ connection }: Call) => (connection === stopped.connection ? held : other);
  return [
    requestStep(held, execution.replyTo(held), words),
    ...callSteps(before, () => held),
    { lane: held, kind: 'fault', text: `its next statement waits between two rows: ${remark}` },
    requestStep(other, execution.replyTo(other), words),
    ...callSteps(shown, laneOf, ({ endNs }) => endNs! >= releasedNs),
    responseStep(held, execution.replyTo(held), words),
    responseStep(other, execution.replyTo(other), words),
  ];
}

function attemptOf(execution: Execution, meeting: Meeting, steps: readonly Step[], remark: string): Attempt {
  const { scenario, statement, held } = meeting;
  const victim = steps.find(({ call }) => call?.error === 'deadlock');
  const expected = {
    requests: scenario.entries.map(({ effect }) => effect),
    endings: [],
    contested: tableOf(statement),
  };
  const replies = endsOf(execution.replies);
  const isOfVictim = (violation: Violation): boolean =>
    violation.rule === 'error-in-race' && victim !== undefined && violation.sender === LETTERS[victim.lane];
  const names = meeting.names.map((name, lane) => `${LETTERS[lane]} (${name})`);
  return {
    event: `${remark}, and ${names[held]} waited inside "${brief(statement)}" while ${names[1 - held]} ran`,
    violations: judge({ of: 'responses', replies, expected, lanes: lanesOf(scenario.entries, steps) }).filter(
      isOfVictim,
    ),
    lanes: meeting.names.map((name, lane) => `${LETTERS[lane]}: ${name}`),
    steps,
  };
}

/** Tells the finding in which order the statement has locked its rows. */
export const withLockOrder = (attempt: Attempt | null, lockOrder: 'given' | 'stored'): Attempt | null =>
  attempt && { ...attempt, violations: attempt.violations.map((violation) => ({ ...violation, lockOrder })) };
