import type { Alarm } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { affordable } from '../cases/timers.ts';
import type { Harness } from '../harness/harness.ts';
import { NotServed } from '../harness/requester.ts';
import type { Point } from '../trace/point.ts';
import { meets, type Timer } from '../trace/timers.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './inject.ts';
import type { FaultContext } from './model.ts';
import type { CallFault } from './plan.ts';
import { afterSuccess } from './write.ts';

/** Fails each call of a timer while it has the work of a request to do. */
export function faultsOfTimer(context: FaultContext, timer: Timer, rank: number): readonly Omit<Case, 'relearn'>[] {
  const { calls } = context.model.expected();
  const weightOf = (call: Point): number => 2 * Number(call.isDurable) + Number(meets(call, calls));
  const points = timer.calls.toSorted((one, other) => weightOf(other) - weightOf(one));
  const cases = (['error', 'lost', 'killed', 'cut'] as const).flatMap((fault) =>
    points
      .filter(({ isDurable }) => isDurable || fault === 'error' || fault === 'cut')
      .filter(({ cannotFail, isOneWay }) => !(fault === 'error' && cannotFail) && !(fault === 'lost' && isOneWay))
      .map((point) => ({
        call: `(a timer) ${nameOfCall(point)}`,
        fault,
        point,
        rank,
        isEquivalent: false,
        attempt: () => faultTimer(context, timer, point, fault),
      })),
  );
  return affordable(context.harness, timer, 'faults', cases);
}

async function faultTimer(
  context: FaultContext,
  timer: Timer,
  point: Point,
  fault: CallFault,
): Promise<Attempt | null> {
  const { harness, model, verifier } = context;
  const { recorder } = harness;
  // An earlier case may have stopped it.
  let isTicking = await recorder.untilTick(timer, recorder.nowMs - 1.2 * timer.periodMs);
  for (const repair of [() => harness.processes.restartAll(), () => verifier.startAnew()])
    isTicking ||= await repair().then(() => recorder.untilTick(timer));
  if (!isTicking) return null;
  const execution = await harness.begin(model.plain.scenario);
  const reply = await inject(harness, point, fault, () => execution.send(0));
  if (reply === null) return null;
  if (reply.kind !== 'accepted') throw new NotServed(reply);
  const faultMs = recorder.trapped!.startNs / 1e6;
  await recorder.untilTick(timer, faultMs);
  const { event, mark } = describeFault(harness, point, fault, timer.calls);
  const steps = stepsOfRequest(harness, reply, execution.words, mark);
  const stuck = await verifier.untilRight(async (): Promise<readonly Alarm[]> => {
    const lacking = recorder.background.lackingIn(timer, faultMs);
    if (lacking === undefined) return [];
    return [
      { rule: (await hasLease(harness, timer)) ? 'paused-timer' : 'stuck-timer', subject: nameOf(timer), lacking },
    ];
  });
  if (stuck.length === 0) await execution.rest();
  return {
    event: `in a timer, ${event}`,
    steps,
    lanes: LANES,
    alarms: stuck.length > 0 ? stuck : await afterSuccess(context, execution, point),
  };
}

const nameOf = ({ calls }: Timer): string =>
  [...new Set(calls.flatMap(({ isDurable, writes }) => (isDurable ? writes : [])))].sort().join(', ') ||
  (calls.flatMap(({ touches }) => touches).sort()[0] ?? calls[0]!.caller);

/** A key that expires, or a time in the future, that the timer has left in its own data. */
async function hasLease({ stores, recorder }: Harness, { calls }: Timer): Promise<boolean> {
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
