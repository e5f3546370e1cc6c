import type { CaseStep } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Attempt } from '../../cases/case.ts';
import type { Violation } from '../../cases/violation.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { isLease, isQueued, isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { type Reply, redeliveryOf } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { firstSampleOf } from '../../instruments/harness/reference.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { followedUp, judge, judgeSymptoms } from '../../judge/judge.ts';
import { onlyWarns } from '../../judge/levels.ts';
import { endOf } from '../../judge/record.ts';
import { mayBePreparation } from '../../judge/signs/leftovers.ts';
import type { Context } from '../attempts/context.ts';
import { judged } from '../attempts/judged.ts';
import { watchConsumers } from './consumers.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './inject.ts';
import { jobEndOf } from './job-end.ts';
import type { FaultContext } from './model.ts';
import type { CallFault } from './plan.ts';
import { deliverAgain } from './redelivery.ts';

/**
 * One fault at one call of a write. The client retries where that is safe.
 * @param isBrief a leftover that the retry uses is only a note, so the whole wait for its repair is spared
 */
export async function faultWrite(
  context: FaultContext,
  point: Call,
  fault: CallFault,
  isBrief = context.verifier.hasWaitedInVain,
): Promise<Attempt | null> {
  const { sampler, plain, model } = context;
  const execution = await sampler.begin(plain.scenario);
  const reply = await sendWithFault(context, execution, point, fault);
  if (reply === null) return null;
  const { event, mark } = describeFault(context, point, fault, model.expected().calls);
  const steps = [...stepsOfRequest(context, reply, execution.words, mark)];
  const attempt = (violations: readonly Violation[]): Attempt => ({ event, violations, steps, lanes: LANES });
  if (reply.meaning === 'timeout') return attempt(hangAt(point));
  const violations = await (reply.outcome === 'accepted'
    ? afterSuccess(context, execution, point)
    : afterFailure(reply.isDropped ? withoutRetries(context) : context, execution, reply, steps, isBrief));
  if (violations === undefined) return faultWrite(context, point, fault, false);
  if (
    reply.outcome === 'accepted' &&
    redeliveryOf(reply.entry) &&
    model.expected().isIdempotent &&
    violations.every(isMinor)
  ) {
    const again = await deliverAgain(context, execution, model.expected().whole);
    if (again.violations.length > 0) return { ...attempt(again.violations), steps: [...steps, ...again.steps] };
  }
  const mayLoseExpiry = traitsOf(point.protocol).usuallyCaches && violations.every(onlyWarns);
  const endless = mayLoseExpiry ? await endlessKeys(context, execution) : [];
  return attempt(endless.length > 0 ? endless : violations);
}

export const hangAt = ({ dependency }: Call): readonly Violation[] =>
  judgeSymptoms({ rule: 'hang', subject: dependency, sender: 'request' });

/** A queue that delivers a task again after a crash may still give it up after an exception. */
const withoutRetries = (context: FaultContext): FaultContext => ({
  ...context,
  model: { ...context.model, isRetried: false },
});

/** Waits for the work that follows, too. Null: the call was not made. */
export async function sendWithFault(
  context: Context,
  execution: Execution,
  point: Call,
  fault: CallFault,
): Promise<Reply | null> {
  const untilConsumed = watchConsumers(context);
  const first = await inject(context, point, fault, execution.sendWithoutRetries);
  if (first === null) return null;
  const reply = first.comesAgain ? await execution.send() : first;
  await untilConsumed();
  await execution.rest();
  if (point.isOfJob && !point.isPoll) await context.recorder.rest(WAITS.job.backoffMs, 'job');
  return reply;
}

export async function sendAndRest(context: Context, execution: Execution, lane = 0): Promise<readonly CaseStep[]> {
  await context.recorder.begin();
  return stepsOfRequest(context, await execution.complete(lane), execution.words);
}

async function look({ sampler }: FaultContext, execution: Execution) {
  const facts = await execution.observe();
  return { facts, found: sampler.linesOf(facts) };
}

export async function afterSuccess(
  context: FaultContext,
  execution: Execution,
  point: Call,
): Promise<readonly Violation[]> {
  const { plain, model, verifier } = context;
  const jobs = model.expected().calls.filter(({ isOfJob, protocol }) => isOfJob && !traitsOf(protocol).usuallyCaches);
  const mayBeJob = (fact: Fact): boolean =>
    isQueued(fact) || (fact.kind === 'added' && jobs.some((call) => isWrittenBy(fact, call)));
  const usual = firstSampleOf(plain).facts.filter(mayBeJob);
  const isUnfinished = (fact: Fact): boolean =>
    mayBeJob(fact) && !usual.some(({ subject }) => subject === fact.subject);
  const mayLackWrite = context.application.requests.promises?.without?.[point.dependency]?.includes('write') === true;
  const trace = [...context.recorder.trace];
  let isWaiting = false;
  return verifier.untilRight(
    async () => {
      const { facts, found } = await look(context, execution);
      const record = { of: 'success', runs: model.runs(), found, point, trace, mayLackWrite } as const;
      const violations = judged(context, record);
      // A job that its queue still holds may run a second time.
      isWaiting = point.isOfJob && facts.some(isUnfinished);
      const job = violations.every(isMinor) ? undefined : await jobEndOf(context, model.jobStates, execution);
      return job === undefined ? violations : judged(context, { ...record, job });
    },
    { awaits: (violations) => isWaiting && violations.every(isMinor) },
  );
}

/** Undefined: the wait was too brief for a verdict, and the retry has spoilt the item. @param steps gets those of the retry */
async function afterFailure(
  context: FaultContext,
  execution: Execution,
  reply: Reply,
  steps: CaseStep[],
  isBrief: boolean,
): Promise<readonly Violation[] | undefined> {
  const { model, verifier } = context;
  const expected = model.expected();
  const { none, whole, grader } = expected;
  const trace = [...context.recorder.trace];
  let isUntouched = false;
  async function lookAgain(): Promise<readonly Violation[]> {
    const { found } = await look(context, execution);
    isUntouched = grader.matches(none, found);
    const files = grader.matches(whole, found) ? [] : await execution.removedFiles();
    if (files.length > 0) return judgeSymptoms({ rule: 'lost-files', subject: 'files', files });
    return judged(context, { of: 'failure', runs: model.runs(), found, trace, reply: endOf(reply) });
  }
  const unfinished = (violation: Violation) => followedUp(violation, { end: 'unfinished' });
  // The job has run by the time of a retry, which may then be too late.
  if (context.requester.gateBefore(reply.entry)) return (await verifier.untilRight(lookAgain)).map(unfinished);
  // A client that retries has no need of a clean state in between.
  const violations =
    model.isRetried && reply.outcome !== 'refused' ? [] : await verifier.untilRight(lookAgain, { isBrief });
  const [first] = violations;
  // Nobody sends the arguments of a dropped task again. One without any finds its work in its next run.
  const mayBeRetried = !(reply.isDropped && reply.entry.kind === 'call' && reply.entry.bringsWork);
  if (first?.rule === 'half-done' && mayBeRetried && (await isHealedByRetry(context, execution, first)))
    return [followedUp(first, { end: 'healed-by-retry' })];
  if (!violations.every((violation) => verifier.hasWaitedFor(violation))) return undefined;
  const [last] = execution.replies;
  if (first?.rule === 'half-done' && last !== reply && expected.isIdempotent)
    return [{ ...first, retry: last!.outcome === 'accepted' ? 'stuck-retry' : 'blocked-retry' }];
  if (!violations.every(onlyWarns)) return violations;

  if (model.isRetried)
    isUntouched ||= grader.matches(storedIn(none), context.sampler.linesOf(await execution.observeStores()));
  const isSafe = model.isRetried || expected.isIdempotent || isUntouched;
  const ofRetry = isSafe ? await retry(context, execution, isUntouched, steps) : [];
  if (!ofRetry.every(onlyWarns))
    return ofRetry.map((violation) =>
      violation.rule === 'stuck-retry' && first ? { ...violation, leftover: first } : violation,
    );
  const isFinished = mayBeRetried && isSafe && ofRetry.every(isMinor);
  const lasting = isFinished || first === undefined ? first : unfinished(first);
  if (lasting !== undefined && !onlyWarns(lasting)) return [lasting];
  const warnings = [...violations, ...ofRetry, ...judge({ of: 'status', reply: endOf(reply) })];
  return [
    ...warnings.filter((one) => !isMinor(one)).slice(0, 1),
    ...(violations.length > 0 ? violations : ofRetry).filter(isMinor),
  ];
}

const isMinor = ({ rule }: Violation): boolean => rule === 'minor-difference';

/** The retry spoils the item for any further look, so only a leftover that may be a preparation gets one. */
async function isHealedByRetry(context: FaultContext, execution: Execution, violation: Violation): Promise<boolean> {
  const { whole, grader } = context.model.expected();
  if (!mayBePreparation(violation, grader)) return false;
  await sendAndRest(context, execution);
  return execution.replyTo(0).outcome === 'accepted' && grader.matches(whole, (await look(context, execution)).found);
}

/** Repeats the request until it is acknowledged, or gets the response of a duplicate with its effect in place. */
async function retry(
  context: FaultContext,
  execution: Execution,
  wasUntouched: boolean,
  steps: CaseStep[],
): Promise<readonly Violation[]> {
  const { plain, model, verifier } = context;
  const usual = firstSampleOf(plain).facts.filter(isLease);
  let ofRetry: readonly CaseStep[] = [];
  const violations = await verifier.untilRight(async () => {
    if (execution.replyTo(0).outcome !== 'accepted') ofRetry = await sendAndRest(context, execution);
    const reply = execution.replyTo(0);
    if (reply.meaning === 'timeout') return judgeSymptoms({ rule: 'hang', subject: 'a retry', sender: 'retry' });
    const { facts, found } = await look(context, execution);
    return judged(context, {
      of: 'retry',
      runs: model.runs(),
      found,
      reply: endOf(reply),
      repeatCode: model.repeatCode,
      isRetried: model.isRetried,
      isRewound: plain.scenario.origin.isRewound === true,
      wasUntouched,
      isLocked: facts.some((fact) => isLease(fact) && !usual.some(({ subject }) => subject === fact.subject)),
      undoneBy: facts.find((fact) => fact.undoneBy !== undefined)?.undoneBy,
      refused: refusedAgain(context, facts)?.shape,
    });
  });
  if (violations.length > 0) steps.push({ lane: 0, kind: 'note', text: 'the client retries' }, ...ofRetry);
  return violations;
}

/** The call of a retry that another service refuses, since it has carried out that of the first attempt: charged, and never paid. */
const refusedAgain = ({ recorder }: FaultContext, facts: readonly Fact[]): Call | undefined =>
  recorder.trace.find(
    (call) => call.outcome === 'error' && facts.some((fact) => isSent(fact) && isWrittenBy(fact, call)),
  );

/** A lock or a rate limit that has lost its expiry, and does not get it back from the next request. */
async function endlessKeys(context: FaultContext, execution: Execution): Promise<readonly Violation[]> {
  const { plain, verifier } = context;
  const usual = plain.samples.flatMap(({ facts }) => facts.map(({ subject }) => subject));
  async function find(): Promise<readonly Violation[]> {
    const endless = (await context.stores.changes()).find(
      ({ table, before }) => before === undefined && context.stores.usuallyExpires(table) && !usual.includes(table),
    );
    return judgeSymptoms(endless && { rule: 'endless-key', subject: endless.table });
  }
  if ((await find()).length === 0) return [];
  await sendAndRest(context, execution);
  return verifier.untilRight(find);
}
