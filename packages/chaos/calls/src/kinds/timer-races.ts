import { isNonEmpty } from '@qflow/core';
import { type Attempt, priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { sendIntoTrap } from '../instruments/harness/trapped.ts';
import { brief, type Call, hasData } from '../instruments/trace/call.ts';
import { meets, type Timer } from '../instruments/trace/timers.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { judge } from '../judge/judge.ts';
import type { Expected } from '../judge/record.ts';
import { endsOf } from '../judge/record.ts';
import { quotaOfTimer } from './attempts/budget.ts';
import { type Context, timersBeside } from './attempts/context.ts';
import { judged } from './attempts/judged.ts';
import { requestOf } from './attempts/request.ts';
import type { AtCall, Kind } from './kind.ts';
import { writtenBy } from './races/holds.ts';
import { Script } from './races/script.ts';

/** Races an entry with each timer that meets its tables: either is held while the other runs. */
export const timerRaces: Kind<AtCall<{ timer: Timer; met: Timer['calls'] }>, { timers: readonly Timer[] }> = {
  name: 'timer-races',
  noun: 'races with timers',
  description: 'Holds a tick while the request runs, and the request during a tick.',
  suites: ['races'],
  needs: ['background'],
  learn: async (context) => ({ timers: timersBeside(context) }),
  plan({ name, calls: all, timers = [] }) {
    const calls = all.filter((call) => !call.isOfJob && hasData(call));
    // After its last commit the request has ended, as far as a timer can tell.
    const early = calls.filter((_, place) => calls.slice(place + 1).some(({ isDurable }) => isDurable));
    return timers.flatMap((timer) => {
      const met = timer.calls.filter((call) => meets(call, calls));
      if (!isNonEmpty(met)) return [];
      return [...early.filter((point) => meets(point, met)), ...met].map((point) => ({
        call: nameOfCall(point),
        fault: point.isOfTimer ? `a tick with ${name}` : 'with a timer',
        point,
        timer,
        met,
        ...priorityOf(1, quotaOfTimer('races', timer)),
      }));
    });
  },
  caseOf: ({ point, timer, met }, context) => ({
    requests: [requestOf(context), { name: 'a timer', calls: timer.calls, isNoEndpoint: true }],
    attempt: context.verifier.checked(
      () => (point.isOfTimer ? holdTick : holdRequest)(context, { ...timer, calls: met }, point),
      false,
    ),
    relearn: () => context.sampler.extend(context.plain, 3),
  }),
};

async function holdRequest(context: Context, { calls, periodMs }: Timer, point: Call): Promise<Attempt | null> {
  const { recorder, sampler, plain } = context;
  const what = `the timer of "${brief(calls[0])}"`;
  const lastTickMs = (): number => Math.min(...calls.map((call) => recorder.background.lastMsOf(call)));
  const execution = await sampler.begin(plain.scenario);
  await recorder.until('tick', () => recorder.nowMs + WAITS.tick.leadMs > lastTickMs() + periodMs, periodMs, what);
  const { request, isTrapped } = await sendIntoTrap(context, point, 'hold', execution.send);
  if (!isTrapped) return null;
  const script = new Script(context, execution.words).request(0, request).calls(0, 1);
  const heldMs = recorder.nowMs;
  await script.hold(
    0,
    () => lastTickMs() > heldMs && recorder.quietMs > WAITS.silence.withJobsMs,
    WAITS.hold.mostMs,
    what,
  );
  await script.calls(1).release(0);
  await request;
  return attemptOf(context, execution, script, `the request was held after "${brief(point)}" while a timer ran`);
}

async function holdTick(context: Context, { periodMs }: Timer, point: Call): Promise<Attempt | null> {
  const { recorder, sampler, plain } = context;
  const what = `the timer of "${brief(point)}"`;
  const execution = await sampler.begin(plain.scenario);
  await recorder.begin(point);
  if (!(await recorder.until('tick', () => recorder.trapped, 2 * periodMs + WAITS.hold.mostMs, what))) return null;
  const script = new Script(context, execution.words).calls(1);
  const request = execution.send(0);
  request.catch(() => undefined);
  await script.hold(1, () => execution.replies[0], WAITS.hold.mostMs, what);
  await script.request(0, request).calls(0, 1).release(1);
  await request;
  await recorder.rest(WAITS.silence.withJobsMs);
  return attemptOf(context, execution, script, `a timer was held after "${brief(point)}" while the request ran`);
}

/** An acknowledged request has to end as it does between two ticks. */
async function attemptOf(
  { recorder, sampler, verifier, plain }: Context,
  execution: Execution,
  script: Script,
  event: string,
): Promise<Attempt> {
  const { replies } = execution;
  await recorder.rest(0);
  script.calls(0, 1).response(0, replies[0]!);
  await execution.rest();
  const steps = await script.calls(1).steps;
  const expected: Expected = {
    requests: ['write', 'read'],
    endings: plain.samples.map((one) => ({
      name: 'without a race',
      order: [0, 1],
      replies: endsOf(one.replies),
      responses: [],
      lines: sampler.linesOf(one.facts),
    })),
    contested: [...writtenBy(callsOf(plain))].sort().join(', '),
  };
  const ends = endsOf(replies);
  async function look() {
    const race = { replies: ends, responses: [], lines: sampler.linesOf(await execution.observe()) };
    return judged({ sampler }, { of: 'race', race, expected });
  }
  const violations =
    replies[0]!.outcome === 'accepted'
      ? await verifier.untilRight(look)
      : judge({ of: 'responses', replies: ends, expected });
  return { event, violations, steps, lanes: [`A: ${entryIn(plain).name}`, 'B: a timer'] };
}
