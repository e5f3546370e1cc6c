import type { CaseStep } from '@qflow/core';
import { useOf } from '@qflow/systems';
import { type Alarm, compared, minorIn } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { runCases } from '../cases/run-cases.ts';
import { callSteps } from '../cases/steps.ts';
import { linesIn } from '../effects/compare.ts';
import { type Fact, factsOf } from '../effects/facts.ts';
import type { Harness } from '../harness/harness.ts';
import { exchangeOf } from '../harness/requester.ts';
import { brief, commonTo, type Point } from '../trace/point.ts';
import { unscheduledIn } from '../trace/unscheduled.ts';
import { WHOLE_START } from './choice.ts';
import { runStage, type Stage, type StageEnd, stagesOf } from './stages.ts';

/** Sequences skip numbers in a second attempt, and migration tools number and time their runs. */
export const FIELDS_OF_ATTEMPT = /(^|[._])(id|batch|rank|duration|execution_time)$|Id$/;

/** Each case takes a whole start. Beyond so many calls, one stands for all that differ only in their tables. */
const MOST_POINTS = 12;
const RETRY_PAUSE_MS = 1_000;

interface Sample {
  readonly ends: readonly StageEnd[];
  readonly facts: readonly Fact[];
}

interface Context {
  readonly harness: Harness;
  readonly stages: readonly Stage[];
  readonly samples: readonly Sample[];
  /** A second attempt has had all of `promises.within` to outlast the lock of the first, and has still failed. */
  hasWaitedInVain: boolean;
}

interface Kill {
  readonly place: number;
  readonly point: Point;
  /** The next durable call of its stage. */
  readonly next: Point | undefined;
}

/** Kills `before` and the first start after each durable call, and starts again. */
export async function runStart(harness: Harness): Promise<void> {
  const stages = stagesOf(harness);
  const samples: Sample[] = [];
  const learn = async (): Promise<void> => {
    harness.run.onCase('a start without a fault', 0, 0);
    samples.push(await cleanStart(harness, stages, samples.length > 0));
    harness.masks.learn(samples.map(({ facts }) => facts));
  };
  await learn();
  if (!samples[0]!.ends.some(({ trace }) => trace.some(({ isDurable }) => isDurable)))
    return withoutWrites(harness, 'kills during the start');
  await learn();

  const kills = stages.flatMap((_, place) =>
    commonTo(samples.map(({ ends }) => ends[place]!.trace))
      .filter(({ isDurable }) => isDurable)
      .map((point, at, all): Kill => ({ place, point, next: all[at + 1] })),
  );
  const chosen = chosenOf(kills);
  if (chosen.length < kills.length && harness.run.selection === undefined)
    harness.leaveOut(`${kills.length - chosen.length} of the ${kills.length} durable calls of the start`, WHOLE_START);
  const context: Context = { harness, stages, samples, hasWaitedInVain: false };
  await runCases(
    harness,
    kills.map(
      (kill): Case => ({
        call: nameOfCall({ ...kill.point, caller: stages[kill.place]!.name }),
        fault: 'killed',
        point: kill.point,
        rank: 0,
        isEquivalent: !chosen.includes(kill),
        attempt: () => killedStart(context, kill),
        relearn: learn,
      }),
    ),
  );
}

/** @throws where the writes of the start may only be hidden */
export async function withoutWrites(harness: Harness, cases: string): Promise<void> {
  const [opaque] = await unscheduledIn(harness.run.cluster);
  if (opaque !== undefined) throw new Error(`${opaque.what} cannot be held, since ${opaque.why}`);
  harness.leaveOut(cases, 'the start writes to no dependency');
}

/** The last call of each kind, since the newest migrations are the least tried. */
function chosenOf(kills: readonly Kill[]): readonly Kill[] {
  if (kills.length <= MOST_POINTS) return kills;
  const verbsOf = (point?: Point): string =>
    [...new Set(point?.shape.match(/^\w+|\b(create|alter|drop|insert|update|delete|index)\b/g))].sort().join();
  const ofKinds = new Set(
    new Map(kills.map((kill) => [`${kill.place} ${verbsOf(kill.point)} ${verbsOf(kill.next)}`, kill])).values(),
  );
  return kills.filter((kill) => ofKinds.has(kill)).slice(-MOST_POINTS);
}

/** @param restarts each process starts twice, so that the masks learn the rows that every start adds */
async function cleanStart(harness: Harness, stages: readonly Stage[], restarts: boolean): Promise<Sample> {
  await harness.run.cluster.firstStart!.reset();
  const ends = await runAll(harness, stages);
  for (const stage of stages.filter(({ isCommand }) => restarts && !isCommand)) {
    await stage.kill();
    await runStage(harness, stage);
  }
  return { ends, facts: await stateOf(harness) };
}

export async function runAll(harness: Harness, stages: readonly Stage[]): Promise<readonly StageEnd[]> {
  const ends: StageEnd[] = [];
  for (const stage of stages) {
    const end = await runStage(harness, stage);
    if (end.error !== undefined) throw new Error(`a start on new data fails without a fault: ${end.error}`);
    ends.push(end);
  }
  return ends;
}

export async function stateOf(harness: Harness): Promise<readonly Fact[]> {
  const { stores } = harness;
  await harness.openStores();
  const facts = factsOf([...(await stores.changes()), ...(await stores.schema())], harness.requester.newWords());
  await stores.close();
  return facts;
}

async function killedStart(context: Context, { place, point, next }: Kill): Promise<Attempt | null> {
  const { harness, stages, samples } = context;
  const stage = stages[place]!;
  await harness.run.cluster.firstStart!.reset();
  await runAll(harness, stages.slice(0, place));
  const killed = await runStage(harness, stage, { point });
  if (!killed.isTrapped) return null;

  // A command that has done all its work may be one that runs only once, such as the making of a test user.
  const hasFinished = stage.isCommand && next === undefined;
  const again = await runAgain(context, place, hasFinished);
  let { error } = again;
  for (const later of stages.slice(place + 1)) error ??= (await runStage(harness, later)).error;
  const [clean, found] = [harness.linesOf(samples[0]!.facts), harness.linesOf(await stateOf(harness))];
  const mismatch = harness.graderFor({ after: 'fault', outcomes: [clean, found] }).grade(clean, found);
  const exchange = error === undefined ? await failedExchange(harness) : undefined;
  const isSound = error === undefined && exchange === undefined && linesIn(mismatch).length === 0;
  const rule = hasFinished ? 'single-use-command' : 'broken-start';
  const alarms: readonly Alarm[] = isSound
    ? minorIn(mismatch)
    : [{ rule, error, exchange, ...compared(mismatch), subject: stage.name }];
  const steps: readonly CaseStep[] = [
    ...callSteps(
      killed.trace,
      () => 0,
      () => false,
    ),
    { lane: 0, kind: 'fault', text: `${stage.name} died` },
    ...callSteps(
      again.trace,
      () => 1,
      () => false,
    ),
  ];
  const event = `${stage.isCommand ? `the command "${stage.name}"` : stage.name} died after "${brief(point)}"${next === undefined ? '' : `, before "${brief(next)}"`}`;
  return { event, alarms, steps, lanes: ['the first attempt', 'the second attempt'] };
}

async function runAgain(context: Context, place: number, isLastTry: boolean): Promise<StageEnd> {
  const { harness, stages, samples } = context;
  const { recorder, requester, run } = harness;
  const withinMs =
    requester.withinMs + requester.timeoutMs + 3 * Math.max(...samples.map(({ ends }) => ends[place]!.tookMs));
  for (const endMs = recorder.nowMs + requester.withinMs; ; ) {
    const end = await runStage(harness, stages[place]!, { withinMs });
    if (end.error === undefined || isLastTry) return end;
    context.hasWaitedInVain ||= recorder.nowMs > endMs;
    if (context.hasWaitedInVain) return end;
    await run.cluster.clock.sleep(RETRY_PAUSE_MS, run.signal);
  }
}

export async function failedExchange({ application, requester, recorder }: Harness): Promise<string | undefined> {
  const operation = application.operations.find(({ chain }) => chain.length === 1);
  if (operation === undefined) return undefined;
  let problem: string | undefined;
  await recorder.until(async () => {
    const words = requester.newWords();
    const key = words.key(operation.name);
    const reply = await requester.send(useOf(operation, key, words.value(key, operation.name)));
    problem = reply.kind === 'accepted' ? undefined : exchangeOf(reply);
    return problem === undefined;
  }, requester.withinMs);
  return problem;
}
