import type { ItemOperation } from '@qflow/systems';
import type { Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { planAndRun } from '../cases/plan-and-run.ts';
import { caseRequest, requestOf } from '../cases/request.ts';
import { Verifier } from '../cases/verifier.ts';
import type { Harness, Reference } from '../harness/harness.ts';
import { subjectsFor } from '../harness/subjects.ts';
import { survey } from '../sight/survey.ts';
import type { Point } from '../trace/point.ts';
import { meets, type Timer } from '../trace/timers.ts';
import { casesOfLogins } from './logins.ts';
import { type FaultContext, learnModel } from './model.ts';
import { faultsAt, pointsOfSeries } from './plan.ts';
import { ReadModel } from './read.ts';
import { cutIdleConnections, faultSeries, SERIES } from './series.ts';
import { faultsOfTimer } from './timers.ts';
import { faultWrite, sendTwice } from './write.ts';

/** A series may open a circuit breaker, and a cut of all connections leaves broken ones in pools, so both come last. */
const ranks = { repeat: 0, firstOfRead: 1, read: 4, timer: 4.5, series: 5, idle: 6, logins: 7 };

type Unchecked = Omit<Case, 'relearn'> & Partial<Pick<Case, 'relearn'>>;

/** Fails each call of an operation, of its jobs, of its read and of the timers. */
export async function runFaults(harness: Harness, operation: ItemOperation): Promise<void> {
  await harness.openStores();
  await planAndRun(harness, () => plan(harness, operation));
}

async function plan(harness: Harness, operation: ItemOperation) {
  const cases: Case[] = [];
  let verifier: Verifier | undefined;
  for (const [place, subject] of subjectsFor(harness.application, operation).entries()) {
    const plain = await survey(harness, { ...subject, ...(subject.prefix.length > 0 && { isCached: true }) });
    verifier ??= await Verifier.after(harness, plain);
    const model = await learnModel(harness, plain);
    const context = { harness, verifier, model };
    const own =
      place === 0
        ? [...casesOfWrite(context), ...(await casesOfRead(context)), ...casesWithoutCall(context)]
        : casesOfWrite(context).map((one) => ({ ...one, call: `(${subject.name}) ${one.call}` }));
    // A timer that meets no operation gets its faults with the first.
    const isDue = ({ calls }: Timer): boolean =>
      place === 0 &&
      (operation === harness.application.operations[0] || calls.some((call) => meets(call, model.expected().calls)));
    cases.push(...checked(context, [...own, ...faultsOfTimers(context, harness.recorder.timers.filter(isDue))]));
    if (place === 0) cases.push(...casesOfLogins(context, ranks.logins));
  }
  return { plain: verifier!.plain, cases: [...verifier!.casesOfReferences, ...cases] };
}

/** A job that is put off would stop its timer. */
const faultsOfTimers = (context: FaultContext, timers: readonly Timer[]): readonly Unchecked[] =>
  context.harness.requester.precedesJob(context.model.plain.scenario.requests[0]!.operation)
    ? []
    : timers.flatMap((timer) => faultsOfTimer(context, timer, ranks.timer));

const checked = ({ harness, model, verifier }: FaultContext, cases: readonly Unchecked[]): readonly Case[] =>
  cases.map((one) => ({
    relearn: model.relearn,
    recheck: () => harness.extend(model.plain, 1),
    ...one,
    attempt: verifier.checked(one.attempt, true),
  }));

/** The single faults of a recorded request. A series could open a circuit breaker for the next endpoint. */
export async function faultsOfRecorded(
  harness: Harness,
  verifier: Verifier,
  plain: Reference,
  timers: readonly Timer[] = [],
): Promise<readonly Case[]> {
  const context = { harness, verifier, model: await learnModel(harness, plain) };
  return checked(
    context,
    [...casesOfWrite(context), ...casesWithoutCall(context), ...faultsOfTimers(context, timers)].filter(
      ({ rank }) => rank < ranks.series,
    ),
  );
}

/** The single faults of the read that follows a request. */
export async function faultsOfRead(context: FaultContext): Promise<readonly Case[]> {
  return checked(context, await casesOfRead(context)).filter(({ rank }) => rank < ranks.series);
}

async function freshWrite({ harness, model }: FaultContext) {
  const execution = await harness.begin(model.plain.scenario);
  return { words: execution.words, send: () => execution.send(0) };
}

const requestOfWrite = (context: FaultContext) =>
  requestOf(context, context.model.plain, context.model.expected().calls);

function casesOfWrite(context: FaultContext): readonly Unchecked[] {
  const { harness, model } = context;
  const { calls } = model.expected();
  const fresh = () => freshWrite(context);
  const requests = [requestOfWrite(context)];
  return [
    ...[...faultsAt(calls), ...faultsAt(model.afterPause)].map((one) => ({
      ...one,
      call: nameOfCall(one.point),
      attempt: () => faultWrite(context, one.point, one.fault),
    })),
    ...[...pointsOfSeries(calls)].flatMap((point) => seriesAt(harness, point, fresh)),
  ].map((one) => ({ ...one, requests }));
}

async function casesOfRead(context: FaultContext): Promise<readonly Unchecked[]> {
  const read = new ReadModel(context);
  const calls = await read.learn();
  const relearn = async (): Promise<void> => void (await read.learn());
  const single = faultsAt(calls).flatMap(({ point, fault, isEquivalent }): Unchecked[] => {
    if (fault !== 'cut' && fault !== 'error') return [];
    const rank = fault === 'error' && calls.indexOf(point) < 3 ? ranks.firstOfRead : ranks.read;
    return [
      { call: nameOfCall(point), fault, point, rank, isEquivalent, relearn, attempt: () => read.fault(point, fault) },
    ];
  });
  const series = calls.slice(0, 1).flatMap((point) => seriesAt(context.harness, point, () => read.written()));
  const { operation } = context.model.plain.scenario.requests[0]!;
  const requests = [caseRequest(context, { operation, isRead: true }, calls, () => read.written())];
  return [...single, ...series].map((one) => ({ ...one, requests, call: `(its read) ${one.call}` }));
}

const seriesAt = (harness: Harness, point: Point, fresh: Parameters<typeof faultSeries>[3]): readonly Unchecked[] =>
  (point.cannotFail ? (['cut'] as const) : (['error', 'cut'] as const)).map((fault) => ({
    call: nameOfCall(point),
    fault: `${SERIES} ${fault}s`,
    point,
    rank: ranks.series,
    attempt: () => faultSeries(harness, point, fault, fresh),
  }));

const casesWithoutCall = (context: FaultContext): readonly Unchecked[] => [
  {
    call: 'the request, sent twice',
    fault: 'none',
    rank: ranks.repeat,
    requests: [requestOfWrite(context)],
    attempt: () => sendTwice(context),
  },
  { call: 'all idle connections', fault: 'cut', rank: ranks.idle, attempt: () => cutIdleConnections(context.harness) },
];
