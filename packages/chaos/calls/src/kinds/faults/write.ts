import type { CaseStep } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Attempt } from '../../cases/case.ts';
import { compared, minorIn, minorViolation, type Violation } from '../../cases/violation.ts';
import { onlyWarns } from '../../findings/policy.ts';
import { movesNumber } from '../../instruments/effects/attempts.ts';
import { linesIn, storedIn } from '../../instruments/effects/compare.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { isLease, isQueued, isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { blamesCaller, isError } from '../../instruments/effects/status.ts';
import { type Reply, redeliveryOf } from '../../instruments/harness/entry.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { firstSampleOf } from '../../instruments/harness/sampler.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { isTurn } from '../../instruments/trace/unscheduled.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import type { Context } from '../attempts/context.ts';
import { watchConsumers } from './consumers.ts';
import { isGap } from './gap.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './inject.ts';
import { judgeJobEnd } from './job-end.ts';
import type { FaultContext } from './model.ts';
import { withOptionalWrites } from './optional-writes.ts';
import { judgeAcknowledged, judgeRepeats, judgeUnacknowledged, WITHOUT_REQUEST, withBestEffort } from './oracle.ts';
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
  if (reply.meaning === 'timeout') return attempt([{ rule: 'hang', subject: point.dependency, sender: 'request' }]);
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
  const mayLoseExpiry = traitsOf(point.protocol).usuallyCaches && violations.every(({ rule }) => onlyWarns(rule));
  const endless = mayLoseExpiry ? await endlessKeys(context, execution) : [];
  return attempt(endless.length > 0 ? endless : violations);
}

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
  const isOptional = context.application.requests.promises?.without?.[point.dependency]?.includes('write') === true;
  const waiting: Violation = { rule: 'late-job', ...compared({ missing: [], extra: [] }) };
  const trace = [...context.recorder.trace];
  const excused = (violation: Violation) => withOptionalWrites(violation, model.expected(), point, trace);
  const violations = await verifier.untilRight(async () => {
    const { facts, found } = await look(context, execution);
    const wrong: Violation[] = [];
    for (const violation of judgeAcknowledged(found, model.expected()).map(excused))
      if (!(isOptional && violation.rule === 'incomplete'))
        wrong.push(...(await judgeJobEnd(context, model, execution, violation, found)));
    // A job that its queue still holds may run a second time.
    return wrong.every(isMinor) && point.isOfJob && facts.some(isUnfinished) ? [waiting] : wrong;
  });
  return violations
    .filter((violation) => violation !== waiting)
    .map((violation) => withBestEffort(violation, model.expected()));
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
  async function judge(): Promise<readonly Violation[]> {
    const { found } = await look(context, execution);
    isUntouched = grader.matches(none, found);
    const isWhole = grader.matches(whole, found);
    const files = isWhole ? [] : await execution.removedFiles();
    if (files.length > 0) return [{ rule: 'lost-files', subject: 'files', files }];
    if (reply.outcome !== 'refused' || isUntouched || !isWhole) return judgeUnacknowledged(found, expected, trace);
    return [{ rule: 'refused-but-done', status: reply.code, ...compared(grader.grade(none, found), WITHOUT_REQUEST) }];
  }
  // The job has run by the time of a retry, which may then be too late.
  if (context.requester.gateBefore(reply.entry)) return (await verifier.untilRight(judge)).map(withPaymentFailing);
  // A client that retries has no need of a clean state in between.
  const violations = model.isRetried && reply.outcome !== 'refused' ? [] : await verifier.untilRight(judge, isBrief);
  const [first] = violations;
  // Nobody sends the arguments of a dropped task again. One without any finds its work in its next run.
  const mayBeRetried = !(reply.isDropped && reply.entry.kind === 'call' && reply.entry.bringsWork);
  if (first?.rule === 'half-done' && mayBeRetried && (await isHealedByRetry(context, execution, first)))
    return [
      {
        ...minorViolation('retry', { missing: [], extra: storedIn(first.left) }, WITHOUT_REQUEST),
        effect: first.effect,
      },
    ];
  if (!violations.every((violation) => verifier.hasWaitedFor(violation))) return undefined;
  const [last] = execution.replies;
  if (first?.rule === 'half-done' && last !== reply && expected.isIdempotent)
    return [{ ...first, retry: last!.outcome === 'accepted' ? 'stuck-retry' : 'blocked-retry' }];
  if (violations.some(({ rule }) => !onlyWarns(rule))) return violations;

  if (model.isRetried)
    isUntouched ||= grader.matches(storedIn(none), context.sampler.linesOf(await execution.observeStores()));
  const isSafe = model.isRetried || expected.isIdempotent || isUntouched;
  const ofRetry = isSafe ? await retry(context, execution, isUntouched, steps) : [];
  if (ofRetry.some(({ rule }) => !onlyWarns(rule)))
    return ofRetry.map((violation) =>
      violation.rule === 'stuck-retry' && first ? { ...violation, leftover: first } : violation,
    );
  const isFinished = mayBeRetried && isSafe && ofRetry.every(isMinor);
  if (!isFinished && first !== undefined && withPaymentFailing(first) !== first) return [withPaymentFailing(first)];
  const warnings = [...violations, ...ofRetry];
  if (blamesCaller(reply))
    warnings.push({ rule: 'misleading-response', subject: String(reply.code), sender: 'request', status: reply.code });
  return [
    ...warnings.filter((one) => !isMinor(one)).slice(0, 1),
    ...(violations.length > 0 ? violations : ofRetry).filter(isMinor),
  ];
}

/** A gap between two systems is a note. But money without its record is wrong data, unless a retry joins the two. */
const withPaymentFailing = (violation: Violation): Violation =>
  violation.rule === 'half-done-across-systems' && violation.payment ? { ...violation, rule: 'half-done' } : violation;

const isMinor = ({ rule }: Violation): boolean => rule === 'minor-difference';

/** Such a leftover is a preparation, like an empty cart. One that breaks a read or has moved a number is not, since the client may never retry. */
async function isHealedByRetry(
  context: FaultContext,
  execution: Execution,
  { left, mismatch }: Violation<'half-done'>,
): Promise<boolean> {
  const { whole, grader } = context.model.expected();
  if (storedIn(left).length === 0 || left.some(({ fact }) => isError(fact.status))) return false;
  if (storedIn(left).some((line) => line.fact.kind === 'changed' && movesNumber([undefined, line]))) return false;
  if ([...left, ...mismatch.missing].some((line) => grader.isInsistedOn(line))) return false;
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
  const expected = model.expected();
  let ofRetry: readonly CaseStep[] = [];
  const violations = await verifier.untilRight(async () => {
    if (execution.replyTo(0).outcome !== 'accepted') ofRetry = await sendAndRest(context, execution);
    const reply = execution.replyTo(0);
    if (reply.meaning === 'timeout') return [{ rule: 'hang', subject: 'a retry', sender: 'retry' }];
    const { facts, found } = await look(context, execution);
    const { grader } = expected;
    const mismatch = grader.grade(expected.whole, found);
    const ofTwice = grader.grade(expected.twice, found);
    const [done] = [mismatch, ofTwice]
      .filter((one) => linesIn(one).length === 0)
      .sort((one, other) => one.minor.length - other.minor.length);
    const isDone = done !== undefined;
    if (isDone && (reply.outcome === 'accepted' || reply.code === model.repeatCode))
      return minorIn(done).map((violation) => ({ ...violation, when: 'retried' }));
    if (reply.outcome === 'accepted') {
      // A rewind also sets back a counter of ids that is no sequence, so no reference has shown its gaps.
      const mayDerive = plain.scenario.origin.isRewound === true && !model.isRetried;
      const hasGap = wasUntouched && isGap(mismatch, expected.whole, found, mayDerive);
      if (hasGap && !mismatch.extra.some((line) => grader.isInsistedOn(line))) return [minorViolation('gap', mismatch)];
      // A request that seemed to have left nothing may have been waiting in a queue.
      if (!model.isRetried && !expected.isIdempotent && judgeRepeats(mismatch, grader).length > 0) return [];
      const undoneBy = facts.find((fact) => fact.undoneBy !== undefined)?.undoneBy;
      return judgeAcknowledged(found, expected).map((violation) =>
        violation.rule === 'incomplete' || violation.rule === 'lost-job'
          ? { ...violation, rule: 'stuck-retry', effect: undefined, undoneBy }
          : { ...violation, when: 'retried' },
      );
    }
    const evidence = { status: reply.code, ...compared(mismatch) };
    // A lock that expires only delays the retry. A store that is not decoded may hide one.
    const usual = firstSampleOf(plain).facts.filter(isLease);
    const isLocked = facts.some((fact) => isLease(fact) && !usual.some(({ subject }) => subject === fact.subject));
    const refused = isDone ? undefined : refusedAgain(context, facts);
    if (refused !== undefined) return [{ rule: 'stuck-retry', ...evidence, refused: refused.shape }];
    if (isLocked || expected.calls.some(isTurn) || isDone || !(model.isRetried || wasUntouched))
      return [{ rule: 'blocked-retry', ...evidence }];
    return [
      isError(reply)
        ? { rule: 'no-recovery', subject: 'a retry', sender: 'retry', status: reply.code }
        : { rule: 'stuck-retry', ...evidence },
    ];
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
  const find = async (): Promise<readonly Violation[]> =>
    (await context.stores.changes())
      .filter(
        ({ table, before }) => before === undefined && context.stores.usuallyExpires(table) && !usual.includes(table),
      )
      .slice(0, 1)
      .map(({ table }) => ({ rule: 'endless-key', subject: table }));
  if ((await find()).length === 0) return [];
  await sendAndRest(context, execution);
  return verifier.untilRight(find);
}
