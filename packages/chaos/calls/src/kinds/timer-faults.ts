import { type Attempt, priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Violation } from '../cases/violation.ts';
import { NotServed } from '../instruments/harness/entry.ts';
import type { Call } from '../instruments/trace/call.ts';
import { meets, type Timer } from '../instruments/trace/timers.ts';
import { judgeSymptoms } from '../judge/judge.ts';
import { quotaOfTimer } from './attempts/budget.ts';
import { type Context, timersBeside } from './attempts/context.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './faults/inject.ts';
import { type FaultContext, faultCase, type Model, modelOf } from './faults/model.ts';
import type { CallFault } from './faults/plan.ts';
import { afterSuccess } from './faults/write.ts';
import type { AtCall, Kind } from './kind.ts';

export const timerFaults: Kind<AtCall<{ fault: CallFault; timer: Timer }>, Model & { timers: readonly Timer[] }> = {
  name: 'timer-faults',
  noun: 'the faults of timers',
  description: 'Fails each call of a timer, which has to go on and finish the work of the request.',
  suites: ['calls'],
  needs: ['background', 'kills'],
  // A timer that has stopped needs a restart too.
  breaks: 'processes',
  learn: async (context) => ({
    ...(await modelOf(context)),
    timers: timersBeside(context).filter((timer) => context.subject.hasTimer?.(timer, context.plain)),
  }),
  plan: ({ calls, timers = [] }) =>
    timers.flatMap((timer) => {
      const weightOf = (call: Call): number => 2 * Number(call.isDurable) + Number(meets(call, calls));
      const points = timer.calls.toSorted((one, other) => weightOf(other) - weightOf(one));
      const priority = priorityOf(4.5, quotaOfTimer('faults', timer));
      return (['error', 'lost', 'killed', 'cut'] as const).flatMap((fault) =>
        points
          .filter(({ isDurable }) => isDurable || fault === 'error' || fault === 'cut')
          .filter(({ cannotFail, isOneWay }) => !(fault === 'error' && cannotFail) && !(fault === 'lost' && isOneWay))
          .map((point) => ({ call: `(a timer) ${nameOfCall(point)}`, fault, point, timer, ...priority })),
      );
    }),
  caseOf: ({ timer, point, fault }, context, model) =>
    faultCase(context, model, (faulted) => faultTimer(faulted, timer, point, fault)),
};

async function faultTimer(context: FaultContext, timer: Timer, point: Call, fault: CallFault): Promise<Attempt | null> {
  const { recorder, sampler, plain, verifier } = context;
  // An earlier case may have stopped it.
  let isTicking = await recorder.untilTick(timer, recorder.nowMs - 1.2 * timer.periodMs);
  for (const repair of [() => context.processes.restartAll(), () => verifier.startAnew()])
    isTicking ||= await repair().then(() => recorder.untilTick(timer));
  if (!isTicking) return null;
  const execution = await sampler.begin(plain.scenario);
  const reply = await inject(context, point, fault, execution.send);
  if (reply === null) return null;
  if (reply.outcome !== 'accepted') throw new NotServed(reply);
  const faultMs = recorder.trapped!.startNs / 1e6;
  await recorder.untilTick(timer, faultMs);
  const { event, mark } = describeFault(context, point, fault, timer.calls);
  const steps = stepsOfRequest(context, reply, execution.words, mark);
  const stuck = await verifier.untilRight(async (): Promise<readonly Violation[]> => {
    const lacking = recorder.background.lackingIn(timer, faultMs);
    return judgeSymptoms(
      lacking && { rule: 'stuck-timer', subject: nameOf(timer), lacking, hasLease: await hasLease(context, timer) },
    );
  });
  if (stuck.length === 0) await execution.rest();
  return {
    event: `in a timer, ${event}`,
    steps,
    lanes: LANES,
    violations: stuck.length > 0 ? stuck : await afterSuccess(context, execution, point),
  };
}

const nameOf = ({ calls }: Timer): string =>
  [...new Set(calls.flatMap(({ isDurable, writes }) => (isDurable ? writes : [])))].sort().join(', ') ||
  (calls.flatMap(({ touches }) => touches).sort()[0] ?? calls[0].caller);

/** A key that expires, or a time in the future, that the timer has left in its own data. */
async function hasLease({ stores, recorder }: Context, { calls }: Timer): Promise<boolean> {
  const isFuture = (text: string): boolean =>
    Date.parse(/Z$|[+-]\d\d:\d\d$/.test(text) ? text : `${text}Z`) > Date.now();
  return (await stores.changes()).some(({ service, table, expires, after }) => {
    if (after === undefined || !calls.some(({ isDurable, dependency }) => isDurable && dependency === service))
      return false;
    return (
      expires === 'soon' ||
      (recorder.background.writes(table) &&
        after.match(/\d{4}-\d\d-\d\d[T ][\d:.]+(Z|[+-]\d\d:\d\d)?/g)?.some(isFuture))
    );
  });
}
