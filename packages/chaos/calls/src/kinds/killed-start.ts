import type { CaseStep, NonEmpty } from '@qflow/core';
import { type Attempt, priorityOf } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { callSteps } from '../cases/steps.ts';
import type { Fact } from '../instruments/effects/facts.ts';
import { firstStartOf } from '../instruments/settings.ts';
import { brief, type Call, commonTo } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { MOST_STARTS, WHOLE_START } from './attempts/budget.ts';
import type { AtCall, Kind } from './kind.ts';
import { judgeStart, type Starting, stateOf } from './start/oracle.ts';
import { hasWrites, runAll, runStage, type Stage, type StageEnd, stagesOf } from './start/stages.ts';

interface Sample {
  readonly ends: readonly StageEnd[];
  readonly facts: readonly Fact[];
}

interface Starts {
  readonly stages: readonly Stage[];
  readonly samples: Readonly<NonEmpty<Sample>>;
  /** A second attempt has had all of `promises.within` to outlast the lock of the first, and has still failed. */
  hasWaitedInVain: boolean;
  relearn(): Promise<void>;
}

interface Kill {
  readonly place: number;
  readonly point: Call;
  /** The next durable call of its stage. */
  readonly next: Call | undefined;
}

export const killedStart: Kind<AtCall<Kill>, Starts, Starting> = {
  name: 'killed-start',
  noun: 'kills during the start',
  description:
    'Kills `before` and the first start after each durable call, and runs them again. Of over twelve calls it takes one of each kind.',
  suites: ['calls'],
  needs: ['kills', 'deployments'],
  async learn(context) {
    const stages = stagesOf(context);
    const samples: NonEmpty<Sample> = [await cleanStart(context, stages, false)];
    const learnMasks = () => context.sampler.masks.learn(samples.map(({ facts }) => facts));
    async function relearn(): Promise<void> {
      samples.push(await cleanStart(context, stages, true));
      learnMasks();
    }
    learnMasks();
    const calls = samples[0].ends.flatMap(({ trace }) => trace);
    if (await hasWrites(context, calls, this.noun)) await relearn();
    return { stages, samples, relearn, hasWaitedInVain: false };
  },
  plan({ stages = [], samples = [] }) {
    const kills = stages.flatMap((_, place) =>
      commonTo(samples.map(({ ends }) => ends[place]!.trace))
        .filter(({ isDurable }) => isDurable)
        .map((point, at, all): Kill => ({ place, point, next: all[at + 1] })),
    );
    const chosen = chosenOf(kills);
    const quota = { of: 'durable calls of the start', most: chosen.length, why: WHOLE_START };
    return kills.map((kill) => ({
      call: nameOfCall({ ...kill.point, caller: stages[kill.place]!.name }),
      fault: 'killed',
      ...kill,
      ...priorityOf(chosen.includes(kill) ? 0 : 1, quota),
    }));
  },
  caseOf: (kill, context, starts) => ({ attempt: () => killAt(context, starts, kill), relearn: starts.relearn }),
};

/** Of many calls, one stands for all that differ only in their tables: the last, since the newest migrations are the least tried. */
function chosenOf(kills: readonly Kill[]): readonly Kill[] {
  if (kills.length <= MOST_STARTS.usual) return kills;
  const verbsOf = (point?: Call): string =>
    [...new Set(point?.shape.match(/^\w+|\b(create|alter|drop|insert|update|delete|index)\b/g))].sort().join();
  const ofKinds = new Set(
    new Map(kills.map((kill) => [`${kill.place} ${verbsOf(kill.point)} ${verbsOf(kill.next)}`, kill])).values(),
  );
  return kills.filter((kill) => ofKinds.has(kill)).slice(-MOST_STARTS.usual);
}

/** @param restarts each process starts twice, so that the masks learn the rows that every start adds */
async function cleanStart(context: Starting, stages: readonly Stage[], restarts: boolean): Promise<Sample> {
  context.run.onCase('a start without a fault', 0, 0);
  await firstStartOf(context.run.cluster).reset();
  const ends = await runAll(context, stages);
  for (const stage of stages.filter(({ isCommand }) => restarts && !isCommand)) {
    await stage.kill();
    await runStage(context, stage);
  }
  return { ends, facts: await stateOf(context) };
}

async function killAt(context: Starting, starts: Starts, { place, point, next }: Kill): Promise<Attempt | null> {
  const { stages, samples } = starts;
  const stage = stages[place]!;
  await firstStartOf(context.run.cluster).reset();
  await runAll(context, stages.slice(0, place));
  const killed = await runStage(context, stage, { point });
  if (!killed.isTrapped) return null;

  // A command that has done all its work may be one that runs only once, such as the making of a test user.
  const hasFinished = stage.isCommand && next === undefined;
  const again = await runAgain(context, starts, place, hasFinished);
  const disturbed = { subject: stage.name, error: again.error, isRace: false, hasFinished };
  const violations = await judgeStart(context, disturbed, stages.slice(place + 1), samples[0].facts);
  const steps: readonly CaseStep[] = [
    ...callSteps(killed.trace, () => 0),
    { lane: 0, kind: 'fault', text: `${stage.name} died` },
    ...callSteps(again.trace, () => 1),
  ];
  const event = `${stage.isCommand ? `the command "${stage.name}"` : stage.name} died after "${brief(point)}"${next === undefined ? '' : `, before "${brief(next)}"`}`;
  return { event, violations, steps, lanes: ['the first attempt', 'the second attempt'] };
}

async function runAgain(context: Starting, starts: Starts, place: number, isLastTry: boolean): Promise<StageEnd> {
  const { stages, samples } = starts;
  const { recorder, requester, waits } = context;
  const withinMs =
    requester.withinMs + requester.timeoutMs + 3 * Math.max(...samples.map(({ ends }) => ends[place]!.tookMs));
  for (const endMs = recorder.nowMs + requester.withinMs; ;) {
    const end = await runStage(context, stages[place]!, { withinMs });
    if (end.error === undefined || isLastTry) return end;
    starts.hasWaitedInVain ||= recorder.nowMs > endMs;
    if (starts.hasWaitedInVain) return end;
    await waits.sleep('repair', WAITS.repair.betweenStartsMs);
  }
}
