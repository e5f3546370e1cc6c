import { type Attempt, priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callSteps, type Step } from '../cases/steps.ts';
import type { Fact } from '../instruments/effects/facts.ts';
import { firstStartOf } from '../instruments/settings.ts';
import { brief, type Call, commonTo, hasData } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { budgets, quotaOfStarts } from './attempts/budget.ts';
import type { AtCall, Kind } from './kind.ts';
import { type Hold, holdsAt, writtenBy } from './races/holds.ts';
import { judgeStart, type Starting, stateOf } from './start/oracle.ts';
import { hasWrites, launch, runAll, runStage, type Stage, stagesOf } from './start/stages.ts';

/** Two stages that a deployment may run at once, with the stages before and after them. */
interface Rivals {
  readonly earlier: readonly Stage[];
  readonly held: Stage;
  readonly other: Stage;
  readonly later: readonly Stage[];
  /** Of `held`, without a race. */
  readonly tookMs: number;
}

/** The same after their start in turn. */
interface InTurn extends Rivals {
  readonly calls: readonly Call[];
  readonly state: readonly Fact[];
  relearn(): Promise<void>;
}

type Spec = AtCall<Pick<Hold, 'action'> & { rivals: number }>;

export const racingStarts: Kind<Spec, { all: readonly InTurn[]; startMs: number }, Starting> = {
  name: 'racing-starts',
  noun: 'races of the start',
  description:
    'Holds `before` and the first start at their calls while a second instance starts, also with `nodes: 1`.',
  suites: ['races'],
  needs: ['concurrency', 'deployments'],
  learn,
  plan: ({ all = [], startMs = 0 }) =>
    all.flatMap(({ calls, held, other }, rivals) =>
      calls.filter(hasData).flatMap((point, at, data) =>
        holdsAt(point, calls, writtenBy(calls)).map(({ action, rank }) => {
          // Such a read decides on the write, whichever table or catalogue it names.
          const isCheck = point.kind === 'read' && data[at + 1]?.kind === 'write';
          const isEnd = action === 'hold' && !data.slice(at + 1).some(({ isDurable }) => isDurable);
          const quota = quotaOfStarts('the start', startMs, budgets.thorough);
          return {
            call: `${nameOfCall({ ...point, caller: held.name })}${action === 'hold' ? '' : ', before its commit'}`,
            fault: `with ${other.name}`,
            point,
            action,
            rivals,
            ...priorityOf(isCheck ? 0 : rank === null ? null : rank + Number(isEnd), quota),
          };
        }),
      ),
    ),
  caseOf(spec, context, { all }) {
    const rivals = all[spec.rivals]!;
    return {
      // A start is too slow for the search of its place in the code, so it offers no calls.
      requests: [rivals.held, rivals.other].map(({ name }) => ({ name, calls: [] })),
      attempt: () => race(context, rivals, spec).finally(rivals.other.kill),
      relearn: rivals.relearn,
    };
  },
};

async function learn(context: Starting): Promise<{ all: readonly InTurn[]; startMs: number }> {
  const { run, recorder } = context;
  const stages = stagesOf(context);
  run.onCase('a start without a race', 0, 0);
  const beganMs = recorder.nowMs;
  await firstStartOf(run.cluster).reset();
  const ends = await runAll(context, stages);
  const startMs = recorder.nowMs - beganMs;
  const traces = ends.map(({ trace }) => trace.filter(({ isPoll }) => !isPoll));
  const all: InTurn[] = [];
  if (!(await hasWrites(context, traces.flat(), racingStarts.noun))) return { all, startMs };

  const untestedReasons: string[] = [];
  for (const [place, held] of stages.entries()) {
    const trace = traces[place]!;
    const earlier = stages.slice(0, place);
    if (!trace.some(({ isDurable }) => isDurable) || earlier.some(({ service }) => service === held.service)) continue;
    const after = stages.slice(place + 1);
    const replica = after.find(({ service }) => service === held.service) ?? held.second();
    // A worker that makes the same calls at its start runs the same set-up.
    const sharesSetUp = (stage: Stage): boolean =>
      traces[stages.indexOf(stage)]!.some(
        (call) => hasData(call) && call.touches.length > 0 && trace.some(({ shape }) => shape === call.shape),
      );
    const partner = after.find((one) => !held.isCommand && one.service !== held.service && sharesSetUp(one));
    for (const other of [replica, partner ?? []].flat()) {
      const later = after.filter((one) => one !== other);
      try {
        all.push(await inTurn(context, { earlier, held, other, later, tookMs: ends[place]!.tookMs }, trace));
      } catch (thrown) {
        if (!(thrown instanceof FailsInTurn)) throw thrown;
        context.log.leaveOut(`the race of ${held.name} with ${other.name}`, thrown.message);
        // A command may be meant to run once, as the making of a test user is.
        if (!held.isCommand) untestedReasons.push(thrown.message);
      }
    }
  }
  if (all.length === 0 && untestedReasons.length > 0) throw new Error(untestedReasons[0]);
  return { all, startMs };
}

class FailsInTurn extends Error {}

/** @throws FailsInTurn */
async function inTurn(context: Starting, rivals: Rivals, first: readonly Call[]): Promise<InTurn> {
  const { earlier, held, other, later } = rivals;
  const traces = [first];
  const states = [] as (readonly Fact[])[];
  async function relearn(): Promise<void> {
    await firstStartOf(context.run.cluster).reset();
    traces.push((await runAll(context, [...earlier, held])).at(-1)!.trace);
    const { error } = await runStage(context, other);
    if (error !== undefined) throw new FailsInTurn(`${other.name} cannot start even after ${held.name}: ${error}`);
    await runAll(context, later);
    states.push(await stateOf(context));
    context.sampler.masks.learn(states);
    await other.kill();
  }
  await relearn();
  return { ...rivals, calls: commonTo(traces), state: states[0]!, relearn };
}

async function race(context: Starting, rivals: InTurn, hold: Spec): Promise<Attempt | null> {
  const { earlier, held, other, later } = rivals;
  await firstStartOf(context.run.cluster).reset();
  await runAll(context, earlier);
  const overlap = await interleaveStarts(context, rivals, hold);
  if (overlap === null) return null;
  const disturbed = { subject: held.name, error: overlap.error, isRace: true };
  const violations = await judgeStart(context, disturbed, later, rivals.state);
  const event = `${held.isCommand ? `the command "${held.name}"` : held.name} was held ${hold.action === 'hold' ? 'after' : 'before the commit of'} "${brief(hold.point)}" while ${other.name} started`;
  return { event, violations, steps: overlap.steps, lanes: [`A: ${held.name}`, `B: ${other.name}`] };
}

/** Null: the call was not made. */
async function interleaveStarts(context: Starting, { held, other, tookMs }: Rivals, { point, action }: Spec) {
  const { recorder, requester } = context;
  const { afterStartMs } = WAITS.silence;
  const { stalledStartMs } = WAITS.hold;
  const withinMs = requester.withinMs + requester.timeoutMs + 3 * tookMs;
  await recorder.begin(point, action);
  const first = launch(context, held, true);
  await recorder.until('call', () => recorder.trapped ?? (first.isOver() && recorder.quietMs > afterStartMs), withinMs);
  if (recorder.trapped === undefined) {
    await recorder.tap.release('deliver');
    await first.end(withinMs);
    return null;
  }
  const heldAt = recorder.trace.length;
  const second = launch(context, other, true);
  const waits = (): boolean => recorder.pending.some(({ startNs }) => recorder.nowMs - startNs / 1e6 > stalledStartMs);
  const hasEnded = (): boolean => second.isOver() && recorder.quietMs > afterStartMs;
  // A busy machine may take long to load the program, so the time for its calls counts from the first.
  await recorder.until(
    'hold',
    () => recorder.trace.length > heldAt || recorder.pending.length > 0 || hasEnded(),
    3 * tookMs,
  );
  await recorder.until('hold', () => waits() || hasEnded(), tookMs + stalledStartMs);
  const releasedAt = recorder.trace.length;
  const ofOther = new Set([...recorder.trace.slice(heldAt), ...recorder.pending].map(({ connection }) => connection));
  await recorder.tap.release('deliver');
  recorder.touch();
  await recorder.until('start', () => first.isOver() && second.isOver(), withinMs);
  await recorder.rest(afterStartMs);
  const errors = [await first.end(withinMs), await second.end(withinMs)];

  // A statement whose commit was held has ended only now, and is drawn where it ran.
  const early = action === 'hold-commit' ? [recorder.trapped] : [];
  const stepsOf = (calls: readonly Call[]) =>
    callSteps(
      calls,
      ({ connection }) => (ofOther.has(connection) ? 1 : 0),
      ({ shape }) => shape === point.shape,
    );
  const steps: readonly Step[] = [
    { lane: 0, kind: 'request', text: `${held.name} starts` },
    ...stepsOf([...recorder.trace.slice(0, heldAt), ...early]),
    { lane: 0, kind: 'fault', text: early.length > 0 ? 'held before its commit' : 'held' },
    { lane: 1, kind: 'request', text: `${other.name} starts` },
    ...stepsOf(recorder.trace.slice(heldAt, releasedAt)),
    { lane: 0, kind: 'fault', text: 'released' },
    ...stepsOf(recorder.trace.slice(releasedAt).filter((call) => !early.includes(call))),
  ];
  return { steps, error: errors.find((error) => error !== undefined) };
}
