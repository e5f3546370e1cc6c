import type { ItemOperation } from '@qflow/systems';
import { type Alarm, minorAlarm } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { caseRequest } from '../cases/request.ts';
import { onlyWarns } from '../cases/rules.ts';
import { runCases } from '../cases/run-cases.ts';
import { Verifier } from '../cases/verifier.ts';
import type { Line } from '../effects/masks.ts';
import { type Execution, LETTERS } from '../harness/execution.ts';
import type { Harness } from '../harness/harness.ts';
import { NotServed } from '../harness/requester.ts';
import { subjectsFor } from '../harness/subjects.ts';
import { findLateWrites } from '../sight/late-writes.ts';
import { survey } from '../sight/survey.ts';
import { brief } from '../trace/point.ts';
import { holdsAt } from './holds.ts';
import { type Interleaving, interleave, type Schedule } from './interleave.ts';
import { type Expected, judgeState, judgeStatuses } from './oracle.ts';
import { learnOrders, type Orders } from './orders.ts';
import { type Pair, pairsOf } from './pairs.ts';

interface Context {
  readonly harness: Harness;
  readonly verifier: Verifier;
  /** Of each race that has held a request, and not a job. */
  readonly waits: Interleaving['wait'][];
}

/** Races one operation against every request that can meet it. */
export async function runRaces(harness: Harness, operation: ItemOperation): Promise<void> {
  const { application, requester } = harness;
  await harness.openStores();
  const cases: Case[] = [];
  let context: Context | undefined;
  for (const subject of subjectsFor(application, operation)) {
    const plain = await survey(harness, subject);
    context ??= { harness, verifier: await Verifier.after(harness, plain), waits: [] };
    const traits = {
      hasJobs: (await requester.profileOf(operation)).jobs.length > 0,
      changesRows: harness.linesOf(plain.samples[0]!.facts).some(({ fact }) => fact.kind === 'changed'),
    };
    for (const pair of pairsOf(application, subject, traits)) {
      // Another operation is held in its own experiment. A read has none, and is held here.
      const held = pair.requests[1]!.isRead ? ([0, 1] as const) : ([0] as const);
      try {
        cases.push(...casesOfPair(context, pair, await learnOrders(harness, pair), held));
      } catch (thrown) {
        // The operations before the two requests may exclude each other.
        const isUsual = pair.prefix.length === subject.prefix.length && pair.sharedPrefix === undefined;
        if (!(thrown instanceof NotServed) || isUsual) throw thrown;
        harness.leaveOut(pair.names.join(' against '), thrown.message);
      }
    }
  }
  const { verifier, waits } = context!;
  await runCases(harness, [...verifier.casesOfReferences, ...cases]);
  await findLateWrites(harness, verifier.plain);
  if (requester.servers.length === 1 && waits.includes('process'))
    harness.leaveOut(
      'races between two servers',
      'a request waited inside the server, for a lock or a thread; "nodes: 2" tests beyond that',
    );
}

/** @param lanes the requests that are held */
export function casesOfPair(context: Context, pair: Pair, orders: Orders, lanes: readonly (0 | 1)[]): readonly Case[] {
  const { calls, relearn, recheck } = orders;
  const { follows } = pair.requests[1]!;
  const requests = pair.requests.map((request, index) =>
    caseRequest(context, request, calls[index]!, async () => {
      const execution = await context.harness.begin(pair);
      if (request.follows) await execution.send(0);
      return { send: () => execution.send(index) };
    }),
  );
  return lanes.flatMap((held) => {
    const written = new Set(calls[1 - held]!.flatMap(({ writes }) => writes));
    return calls[held]!.filter(({ isOfJob }) => isOfJob || !follows).flatMap((point) =>
      holdsAt(point, calls[held]!, written).map(({ action, rank }): Case => {
        const isUsual = pair.names[held] === pair.requests[0]!.operation.name;
        return {
          call: `${isUsual ? '' : `(${pair.names[held]}) `}${nameOfCall(point)}${action === 'hold' ? '' : ', before its commit'}`,
          fault: `with ${pair.names[1 - held]}`,
          point,
          requests,
          callsAsSecond: orders.callsAsSecond,
          isBeforeCommit: action === 'hold-commit',
          rank: rank ?? Number.MAX_VALUE,
          isEquivalent: rank === null,
          attempt: context.verifier.checked(() => race(context, { pair, held, point, action, calls }, orders), false),
          relearn,
          recheck,
        };
      }),
    );
  });
}

async function race(
  { harness, verifier, waits }: Context,
  schedule: Schedule,
  orders: Orders,
): Promise<Attempt | null> {
  const { pair, held, point } = schedule;
  const execution = await harness.begin(pair);
  const interleaving = await interleave(harness, execution, schedule);
  if (interleaving === null) return null;
  if (!point.isOfJob) waits.push(interleaving.wait);
  const { replies } = execution;
  const expected = orders.expected();
  const ofResponses = judgeStatuses({ replies }, expected);
  const ofState = ofResponses.some(({ rule }) => rule === 'hang')
    ? []
    : await judgeEnd({ harness, verifier }, execution, expected);
  const names = pair.names.map((name, index) => `${LETTERS[index]} (${name})`);
  const { servers } = harness.requester;
  return {
    event: `${point.isOfJob ? 'the job of ' : ''}${names[held]} was held ${schedule.action === 'hold' ? 'after' : 'before the commit of'} "${brief(point)}" while ${names[1 - held]} ran`,
    alarms: ofState.every(({ rule }) => onlyWarns(rule)) ? [...ofResponses, ...ofState] : ofState,
    lanes: pair.names.map(
      (name, index) => `${LETTERS[index]}: ${name}${servers.length > 1 ? ` at ${servers[index]!.name}` : ''}`,
    ),
    steps: interleaving.steps,
  };
}

/** The loser of a race may leave rows that its retry uses, such as an empty cart. */
async function judgeEnd(
  { harness, verifier }: Omit<Context, 'waits'>,
  execution: Execution,
  expected: Expected,
): Promise<readonly Alarm[]> {
  const { replies } = execution;
  const look = async () =>
    judgeState(
      { replies, lines: harness.linesOf(await execution.observe()), responses: harness.linesOf(execution.responses()) },
      expected,
    );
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
