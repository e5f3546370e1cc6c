import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { actorOf, requestOf, TIMER } from '../cases/request.ts';
import { affordable } from '../cases/timers.ts';
import type { Verifier } from '../cases/verifier.ts';
import type { Execution } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { QUIET_MS } from '../harness/profile.ts';
import { sendIntoTrap } from '../harness/trapped.ts';
import { brief, hasData, type Point } from '../trace/point.ts';
import { meets, type Timer } from '../trace/timers.ts';
import { LONGEST_HOLD_MS } from './interleave.ts';
import { type Expected, judgeState, judgeStatuses } from './oracle.ts';
import { Script } from './script.ts';

/** A request is held from so long before the tick of a slow timer. */
const LEAD_MS = 500;

interface Context {
  readonly harness: Harness;
  readonly verifier: Verifier;
  readonly plain: Reference;
}

/** Races a request with each timer that meets its tables: either is held while the other runs. */
export function racesWithTimers(context: Context): readonly Case[] {
  const { harness, verifier, plain } = context;
  const calls = callsOf(plain).filter((call) => !call.isOfJob && hasData(call));
  const { name } = plain.scenario.requests[0]!.operation;
  return harness.recorder.timers.flatMap((timer) => {
    const met = timer.calls.filter((call) => meets(call, calls));
    const caseAt = (point: Point, fault: string, attempt: Case['attempt']): Case => ({
      call: nameOfCall(point),
      fault,
      point,
      rank: 1,
      requests: [requestOf(context, plain), actorOf(TIMER, timer.calls)],
      attempt: verifier.checked(attempt, false),
      relearn: () => harness.extend(plain, 3),
    });
    // After its last commit the request has ended, as far as a timer can tell.
    const early = calls.slice(
      0,
      Math.max(
        0,
        calls.findLastIndex(({ isDurable }) => isDurable),
      ),
    );
    return affordable(harness, timer, 'races', [
      ...early
        .filter((point) => meets(point, met))
        .map((point) => caseAt(point, 'with a timer', () => holdRequest(context, { ...timer, calls: met }, point))),
      ...met.map((point) => caseAt(point, `a tick with ${name}`, () => holdTick(context, timer, point))),
    ]);
  });
}

async function holdRequest(context: Context, { calls, periodMs }: Timer, point: Point): Promise<Attempt | null> {
  const { harness, plain } = context;
  const { recorder } = harness;
  const what = `the timer of "${brief(calls[0]!)}"`;
  const lastTickMs = (): number => Math.min(...calls.map((call) => recorder.background.lastMsOf(call)));
  const execution = await harness.begin(plain.scenario);
  await recorder.until(() => recorder.nowMs + LEAD_MS > lastTickMs() + periodMs, periodMs, what);
  const { request, isTrapped } = await sendIntoTrap(harness, point, 'hold', () => execution.send(0));
  if (!isTrapped) return null;
  const script = new Script(harness, execution.words).request(0, request).calls(0, 1);
  const heldMs = recorder.nowMs;
  await script.hold(0, () => lastTickMs() > heldMs && recorder.quietMs > QUIET_MS.withJobs, LONGEST_HOLD_MS, what);
  await script.calls(1).release(0);
  await request;
  return judged(context, execution, script, `the request was held after "${brief(point)}" while a timer ran`);
}

async function holdTick(context: Context, { periodMs }: Timer, point: Point): Promise<Attempt | null> {
  const { harness, plain } = context;
  const { recorder } = harness;
  const what = `the timer of "${brief(point)}"`;
  const execution = await harness.begin(plain.scenario);
  await recorder.begin(point);
  if (!(await recorder.until(() => recorder.trapped, 2 * periodMs + LONGEST_HOLD_MS, what))) return null;
  const script = new Script(harness, execution.words).calls(1);
  const request = execution.send(0);
  request.catch(() => undefined);
  await script.hold(1, () => execution.replies[0], LONGEST_HOLD_MS, what);
  await script.request(0, request).calls(0, 1).release(1);
  await request;
  await recorder.rest(QUIET_MS.withJobs);
  return judged(context, execution, script, `a timer was held after "${brief(point)}" while the request ran`);
}

/** An acknowledged request has to end as it does between two ticks. */
async function judged(
  { harness, verifier, plain }: Context,
  execution: Execution,
  script: Script,
  event: string,
): Promise<Attempt> {
  const { replies } = execution;
  await harness.recorder.rest(0);
  script.calls(0, 1).response(0, replies[0]!);
  await execution.rest();
  const steps = await script.calls(1).steps;
  const expected: Expected = {
    requests: ['write', 'read'],
    endings: plain.samples.map((one) => ({
      name: 'without a race',
      order: [0, 1],
      replies: one.replies,
      responses: [],
      lines: harness.linesOf(one.facts),
    })),
    contested: [...new Set(callsOf(plain).flatMap(({ writes }) => writes))].sort().join(', '),
    isOfUnpausedJob: () => false,
    graderFor: (grounds) => harness.graderFor(grounds),
  };
  const look = async () =>
    judgeState({ replies, responses: [], lines: harness.linesOf(await execution.observe()) }, expected);
  const alarms =
    replies[0]!.kind === 'accepted' ? await verifier.untilRight(look) : judgeStatuses({ replies }, expected);
  return { event, alarms, steps, lanes: [`A: ${plain.scenario.requests[0]!.operation.name}`, 'B: a timer'] };
}
