import { type Alarm, compared, minorIn } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { actorOf } from '../cases/request.ts';
import { runCases } from '../cases/run-cases.ts';
import { callSteps, type Step } from '../cases/steps.ts';
import { linesIn } from '../effects/compare.ts';
import type { Fact } from '../effects/facts.ts';
import type { Harness } from '../harness/harness.ts';
import { holdsAt } from '../races/holds.ts';
import { brief, commonTo, hasData, type Point } from '../trace/point.ts';
import { mostTelling } from './choice.ts';
import { launch, QUIET_MS, runStage, type Stage, stagesOf } from './stages.ts';
import { failedExchange, runAll, stateOf, withoutWrites } from './start.ts';

/** An instance whose call stays open for so long waits for a lock of the other. */
const WAITING_MS = 500;

/** Two stages that a deployment may run at once, with the stages before and after them. */
interface Rivals {
  readonly earlier: readonly Stage[];
  readonly held: Stage;
  readonly other: Stage;
  readonly later: readonly Stage[];
  /** Of `held`, without a race. */
  readonly tookMs: number;
}

/** Holds one instance after each call of its first start, and starts another on the same stores. */
export async function runStartsTogether(harness: Harness): Promise<void> {
  const { run, recorder } = harness;
  const stages = stagesOf(harness);
  run.onCase('a start without a race', 0, 0);
  const beganMs = recorder.nowMs;
  await run.cluster.firstStart!.reset();
  const ends = await runAll(harness, stages);
  const startMs = recorder.nowMs - beganMs;
  const traces = ends.map(({ trace }) => trace.filter(({ isPoll }) => !isPoll));
  if (!traces.flat().some(({ isDurable }) => isDurable)) return withoutWrites(harness, 'races of the start');

  const cases: Case[] = [];
  const obstacles: string[] = [];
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
        cases.push(...(await casesOf(harness, { earlier, held, other, later, tookMs: ends[place]!.tookMs }, trace)));
      } catch (thrown) {
        if (!(thrown instanceof FailsInTurn)) throw thrown;
        harness.leaveOut(`the race of ${held.name} with ${other.name}`, thrown.message);
        // A command may be meant to run once, as the making of a test user is.
        if (!held.isCommand) obstacles.push(thrown.message);
      }
    }
  }
  if (cases.length === 0 && obstacles.length > 0) throw new Error(obstacles[0]);
  await runCases(harness, mostTelling(harness, cases, 'the start', startMs));
}

class FailsInTurn extends Error {}

/** @throws FailsInTurn */
async function casesOf(harness: Harness, rivals: Rivals, first: readonly Point[]): Promise<readonly Case[]> {
  const { earlier, held, other, later } = rivals;
  const [traces, states] = [[first], [] as (readonly Fact[])[]];
  async function relearn(): Promise<void> {
    await harness.run.cluster.firstStart!.reset();
    traces.push((await runAll(harness, [...earlier, held])).at(-1)!.trace);
    const { error } = await runStage(harness, other);
    if (error !== undefined) throw new FailsInTurn(`${other.name} cannot start even after ${held.name}: ${error}`);
    await runAll(harness, later);
    states.push(await stateOf(harness));
    harness.masks.learn(states);
    await other.kill();
  }
  await relearn();
  const calls = commonTo(traces);
  const data = calls.filter(hasData);
  const written = new Set(calls.flatMap(({ writes }) => writes));
  return data.flatMap((point, at) =>
    holdsAt(point, calls, written).map(({ action, rank }): Case => {
      // Such a read decides on the write, whichever table or catalogue it names.
      const isCheck = point.kind === 'read' && data[at + 1]?.kind === 'write';
      const isEnd = action === 'hold' && !data.slice(at + 1).some(({ isDurable }) => isDurable);
      return {
        call: `${nameOfCall({ ...point, caller: held.name })}${action === 'hold' ? '' : ', before its commit'}`,
        fault: `with ${other.name}`,
        point,
        // A start is too slow for the search of its place in the code, so it offers no calls.
        requests: [held, other].map(({ name }) => actorOf(name, [])),
        isBeforeCommit: action === 'hold-commit',
        rank: isCheck ? 0 : (rank ?? Number.MAX_VALUE) + Number(isEnd),
        isEquivalent: !isCheck && rank === null,
        attempt: () => race(harness, rivals, { point, action }, states[0]!).finally(other.kill),
        relearn,
      };
    }),
  );
}

interface Hold {
  readonly point: Point;
  readonly action: 'hold' | 'hold-commit';
}

async function race(harness: Harness, rivals: Rivals, hold: Hold, inTurn: readonly Fact[]): Promise<Attempt | null> {
  const { earlier, held, other, later } = rivals;
  await harness.run.cluster.firstStart!.reset();
  await runAll(harness, earlier);
  const overlap = await interleaveStarts(harness, rivals, hold);
  if (overlap === null) return null;
  let { error } = overlap;
  for (const stage of later) error ??= (await runStage(harness, stage)).error;
  const [clean, found] = [harness.linesOf(inTurn), harness.linesOf(await stateOf(harness))];
  const mismatch = harness.graderFor({ after: 'fault', outcomes: [clean, found] }).grade(clean, found);
  const exchange = error === undefined ? await failedExchange(harness) : undefined;
  const alarms: readonly Alarm[] =
    error === undefined && exchange === undefined && linesIn(mismatch).length === 0
      ? minorIn(mismatch, IN_TURN)
      : [{ rule: 'racing-starts', error, exchange, ...compared(mismatch, IN_TURN), subject: held.name }];
  const event = `${held.isCommand ? `the command "${held.name}"` : held.name} was held ${hold.action === 'hold' ? 'after' : 'before the commit of'} "${brief(hold.point)}" while ${other.name} started`;
  return { event, alarms, steps: overlap.steps, lanes: [`A: ${held.name}`, `B: ${other.name}`] };
}

const IN_TURN = 'A, then B';

/** Null: the call was not made. */
async function interleaveStarts(harness: Harness, { held, other, tookMs }: Rivals, { point, action }: Hold) {
  const { recorder, requester } = harness;
  const withinMs = requester.withinMs + requester.timeoutMs + 3 * tookMs;
  await recorder.begin(point, action);
  const first = launch(harness, held, true);
  await recorder.until(() => recorder.trapped ?? (first.isOver() && recorder.quietMs > QUIET_MS), withinMs);
  if (recorder.trapped === undefined) {
    await recorder.tap.release('deliver');
    await first.end(withinMs);
    return null;
  }
  const heldAt = recorder.trace.length;
  const second = launch(harness, other, true);
  const waits = (): boolean => recorder.pending.some(({ startNs }) => recorder.nowMs - startNs / 1e6 > WAITING_MS);
  const hasEnded = (): boolean => second.isOver() && recorder.quietMs > QUIET_MS;
  // A busy machine may take long to load the program, so the time for its calls counts from the first.
  await recorder.until(() => recorder.trace.length > heldAt || recorder.pending.length > 0 || hasEnded(), 3 * tookMs);
  await recorder.until(() => waits() || hasEnded(), tookMs + WAITING_MS);
  const releasedAt = recorder.trace.length;
  const ofOther = new Set([...recorder.trace.slice(heldAt), ...recorder.pending].map(({ connection }) => connection));
  await recorder.tap.release('deliver');
  recorder.touch();
  await recorder.until(() => first.isOver() && second.isOver(), withinMs);
  await recorder.rest(QUIET_MS);
  const errors = [await first.end(withinMs), await second.end(withinMs)];

  // A statement whose commit was held has ended only now, and is drawn where it ran.
  const early = action === 'hold-commit' ? [recorder.trapped] : [];
  const stepsOf = (calls: readonly Point[]) =>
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
