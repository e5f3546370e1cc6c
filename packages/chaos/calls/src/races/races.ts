import type { ItemOperation } from '@qflow/systems';
import { type Alarm, minorAlarm } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { planAndRun } from '../cases/plan-and-run.ts';
import { caseRequest } from '../cases/request.ts';
import { onlyWarns } from '../cases/rules.ts';
import { Verifier } from '../cases/verifier.ts';
import type { Line } from '../effects/masks.ts';
import { type Execution, LETTERS } from '../harness/execution.ts';
import { callsOf, type Harness } from '../harness/harness.ts';
import { NotServed } from '../harness/requester.ts';
import { subjectsFor } from '../harness/subjects.ts';
import { survey } from '../sight/survey.ts';
import { brief, countOf, hasData, keyOf, type Point } from '../trace/point.ts';
import { meets } from '../trace/timers.ts';
import { holdWhileJobRuns } from './before-job.ts';
import { holdsAt, rankOfHold } from './holds.ts';
import { type Interleaving, interleave, type Schedule } from './interleave.ts';
import { type Expected, judgeState, judgeStatuses } from './oracle.ts';
import { learnOrders, type Orders } from './orders.ts';
import { racesWithOtherItem, twoItemsOf } from './other-item.ts';
import { overlapsOf } from './overlap.ts';
import { type Pair, pairsOf, traitsIn, whyApart } from './pairs.ts';
import { type RaceCase, RewoundRaces } from './rewound.ts';
import { racesWithTimers } from './timers.ts';
import { variedPairs } from './varied.ts';

interface Context {
  readonly harness: Harness;
  readonly verifier: Verifier;
  /** Of each race that has held a request, and not a job. */
  readonly waits: Interleaving['wait'][];
}

/** Races one operation against every request, job and timer that can meet it. */
export async function runRaces(harness: Harness, operation: ItemOperation): Promise<void> {
  const waits: Context['waits'] = [];
  await harness.openStores();
  await planAndRun(harness, () => plan(harness, operation, waits));
  if (harness.requester.servers.length === 1 && waits.includes('process'))
    harness.leaveOut(
      'races between two servers',
      'a request waited inside the server, for a lock or a thread; "nodes: 2" tests beyond that',
    );
}

async function plan(harness: Harness, operation: ItemOperation, waits: Context['waits']) {
  const { application, requester } = harness;
  const cases: Case[] = [];
  const rewound = new RewoundRaces(harness);
  let verifier: Verifier | undefined;
  for (const subject of subjectsFor(application, operation)) {
    const plain = await survey(harness, subject);
    verifier ??= await Verifier.after(harness, plain);
    for (const pair of [
      ...pairsOf(application, subject, await traitsIn(harness, plain)),
      ...(await variedPairs(harness, plain, subject.name)),
    ]) {
      if (cases.length > 0 && !harness.hasTimeToPlan(pair.names.join(' against '))) continue;
      // Another operation is held in its own experiment. A read has none, and is held here.
      const held = pair.requests[1]!.isRead ? ([0, 1] as const) : ([0] as const);
      const isUsual = pair.prefix.length === subject.prefix.length && pair.sharedPrefix === undefined;
      try {
        const obstacle =
          !isUsual && requester.precedesJob(operation)
            ? 'only one job can be put off at a time'
            : await whyApart(harness, plain, pair);
        if (obstacle !== undefined) {
          harness.leaveOut(pair.names.join(' against '), obstacle);
          continue;
        }
        const orders = await learnOrders(harness, pair, held);
        cases.push(...rewound.of(casesOfPair({ harness, verifier, waits }, pair, orders, held), orders.serial));
      } catch (thrown) {
        // The operations before the two requests may exclude each other.
        if (!(thrown instanceof NotServed) || isUsual) throw thrown;
        harness.leaveOut(pair.names.join(' against '), thrown.message);
      }
    }
  }
  const { plain, casesOfReferences } = verifier!;
  for (const items of twoItemsOf(harness, operation))
    cases.push(
      ...(await racesWithOtherItem(
        harness,
        verifier!,
        items,
        items.name === operation.name ? callsOf(plain) : undefined,
      )),
    );
  return { plain, cases: [...casesOfReferences, ...cases, ...(await racesInBackground(harness, verifier!))] };
}

/** The races of one request with timers, and of its job with itself. */
export async function racesInBackground(harness: Harness, verifier: Verifier): Promise<readonly Case[]> {
  const context = { harness, verifier, plain: verifier.plain };
  if (harness.requester.precedesJob(verifier.plain.scenario.requests[0]!.operation)) return [];
  return [...racesWithTimers(context), ...(await overlapsOf(context))];
}

/** @param lanes the requests that are held */
export function casesOfPair(
  context: Context,
  pair: Pair,
  orders: Orders,
  lanes: readonly (0 | 1)[],
): readonly RaceCase[] {
  const { calls, relearn, recheck } = orders;
  const { follows } = pair.requests[1]!;
  const requests = pair.requests.map((request, index) =>
    caseRequest(context, request, calls[index]!, async () => {
      const execution = await context.harness.begin(pair);
      if (request.follows) await execution.send(0);
      return { send: () => execution.send(index) };
    }),
  );
  const caseOf = (
    schedule: Schedule,
    rank: number | null,
    fault = `with ${pair.names[1 - schedule.held]}`,
  ): RaceCase => {
    const { held, point, action } = schedule;
    const isUsual = pair.names[held] === pair.requests[0]!.operation.name;
    return {
      call: `${isUsual ? '' : `(${pair.names[held]}) `}${nameOfCall(point)}${action === 'hold' ? '' : ', before its commit'}`,
      fault,
      point,
      requests,
      callsAsSecond: orders.callsAsSecond,
      isBeforeCommit: action === 'hold-commit',
      rank: rank ?? Number.MAX_VALUE,
      isEquivalent: rank === null,
      attempt: context.verifier.checked(() => race(context, schedule, orders), false),
      passesOn: (execution) => passesOn(context, schedule, orders, execution),
      relearn,
      recheck,
    };
  };
  const own = lanes.flatMap((held) => {
    const written = new Set(calls[1 - held]!.flatMap(({ writes }) => writes));
    const isFirstLock = (point: Point): boolean =>
      pair.isVaried === true && hasData(point) && point.occurrence === 1 && countOf(point, calls[held]!) > 1;
    return calls[held]!.filter(({ isOfJob }) => isOfJob || !follows).flatMap((point) =>
      holdsAt(point, calls[held]!, written).map(({ action, rank }) =>
        caseOf({ pair, held, point, action, calls }, rank ?? (isFirstLock(point) && action === 'hold' ? 1 : null)),
      ),
    );
  });
  if (orders.jobsLast === undefined) return own;
  const { gate, poll } = orders.jobsLast;
  const job = calls[0]!.filter(({ isOfJob, isBlocking }) => isOfJob && !isBlocking);
  const second = callsOf(orders.jobsLast, 1);
  const written = new Set(job.flatMap(({ writes }) => writes));
  const last = second.findLast(hasData);
  const beforeJob = second
    .filter((point) => meets(point, job) && (point !== last || !point.isDurable))
    .map((point) =>
      caseOf(
        { pair, held: 1, point, action: 'hold', calls, gate },
        rankOfHold(point, second, written),
        `with the job of ${pair.names[0]}`,
      ),
    );
  // A read that finds rows in every tick is in no trace.
  const isHidden = poll !== undefined && !job.some((call) => keyOf(call) === keyOf(poll));
  return [
    ...own,
    ...beforeJob,
    ...(isHidden ? [caseOf({ pair, held: 0, point: poll, action: 'hold', calls }, 0)] : []),
  ];
}

async function judgeNow(harness: Harness, execution: Execution, expected: Expected, { midJob }: Interleaving) {
  const lines = harness.linesOf(await execution.observe());
  return judgeState(
    { replies: execution.replies, lines, responses: harness.linesOf(execution.responses()) },
    expected,
    midJob,
  );
}

async function passesOn(
  { harness, verifier, waits }: Context,
  schedule: Schedule,
  orders: Orders,
  execution: Execution,
): Promise<boolean> {
  const found = await verifier.checked(async () => {
    const interleaving = await interleave(harness, execution, schedule);
    if (interleaving === null) return null;
    waits.push(interleaving.wait);
    const expected = orders.expected();
    const ofResponses = judgeStatuses(execution, expected);
    const alarms = ofResponses.length > 0 ? ofResponses : await judgeNow(harness, execution, expected, interleaving);
    return { event: '', alarms, lanes: [], steps: [] };
  }, false)();
  return found?.alarms.length === 0;
}

async function race(
  { harness, verifier, waits }: Context,
  schedule: Schedule,
  orders: Orders,
): Promise<Attempt | null> {
  const { pair, held, point, gate } = schedule;
  const execution = await harness.begin(pair);
  const interleaving = await (gate === undefined
    ? interleave(harness, execution, schedule)
    : holdWhileJobRuns(harness, execution, schedule, gate));
  if (interleaving === null) return null;
  if (!point.isOfJob) waits.push(interleaving.wait);
  const { replies } = execution;
  const expected = orders.expected();
  const ofResponses = judgeStatuses({ replies }, expected);
  const hangs = ofResponses.some(({ rule }) => rule === 'hang');
  const look = () => judgeNow(harness, execution, expected, interleaving);
  if (!hangs && !orders.isComplete() && (await look()).length > 0) {
    await orders.complete();
    return race({ harness, verifier, waits }, schedule, orders);
  }
  const ofState = hangs || !orders.isComplete() ? [] : await judgeEnd(verifier, execution, expected, look);
  const names = pair.names.map((name, index) => `${LETTERS[index]} (${name})`);
  const { servers } = harness.requester;
  return {
    event: `${point.isOfJob ? 'the job of ' : ''}${names[held]} was held ${schedule.action === 'hold' ? 'after' : 'before the commit of'} "${brief(point)}" while ${gate === undefined ? '' : 'the job of '}${names[1 - held]} ran`,
    alarms: ofState.every(({ rule }) => onlyWarns(rule)) ? [...ofResponses, ...ofState] : ofState,
    lanes: pair.names.map(
      (name, index) => `${LETTERS[index]}: ${name}${servers.length > 1 ? ` at ${servers[index]!.name}` : ''}`,
    ),
    steps: interleaving.steps,
  };
}

/** The loser of a race may leave rows that its retry uses, such as an empty cart. */
async function judgeEnd(
  verifier: Verifier,
  execution: Execution,
  expected: Expected,
  look: () => Promise<readonly Alarm[]>,
): Promise<readonly Alarm[]> {
  const { replies } = execution;
  const alarms = await verifier.untilRight(look);
  const [first] = alarms;
  const loser = replies.findIndex((reply) => reply?.kind !== 'accepted');
  if (first?.rule !== 'no-serial-order' || loser < 0) return alarms;
  const { mismatch, comparedWith } = first;
  const grader = expected.graderFor({ after: 'race', outcomes: [] });
  const isLeftover = ({ fact }: Line): boolean => fact.kind === 'added' || fact.kind === 'shared';
  if (mismatch.missing.length > 0 || !mismatch.extra.every((line) => isLeftover(line) && !grader.isInsistedOn(line)))
    return alarms;
  const { kind } = await execution.send(loser);
  await execution.rest([loser]);
  const isHealed = kind === 'accepted' && (await look()).every(({ rule }) => onlyWarns(rule));
  return isHealed ? [minorAlarm('retry', mismatch, comparedWith)] : alarms;
}
