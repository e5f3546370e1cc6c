import { type Candidate, draw, Search, settingsSchema, worldsOfCorpus } from '@qflow/core';
import { createRandom } from '@qflow/environments';
import { anythingAtOnce, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { bugsNamed, countIn } from '../arguments.ts';
import { type Effect, keyOf } from '../effects.ts';
import { isFailure } from '../outcome.ts';
import { plant } from '../plant.ts';
import { onAllCores, type Program } from '../program.ts';
import { type Swarm, tryInSwarm } from '../swarm.ts';
import { comparison, type Effort, effortFor, noEffort, sumOf, sumUpTo } from './effort.ts';

// Whether search finds bugs with fewer events than chance: `node packages/qflow/testkit/dist/unplanned/search/main.js EVENTS TIMES [NAME...]`.
// Search begins with Qflow's corpus; all other worlds differ each time. Both give up after so many events, and are told of swarm runs alone.
// All bugs are tried in the same worlds. So search learns from the sound engine, and never from what a bug makes of a run.

const [, , mostEvents = '2400000', howOften = '3', ...names] = process.argv;
const [budget, times] = [countIn(mostEvents, 'events'), countIn(howOften, 'times')];
const bugs = bugsNamed(names);
const asked = { target: qflow(), settings: settingsSchema.parse({}) };

/** Search was tuned on lower ones. */
const FIRST_SEED = 100;

type Way = (seed: number) => {
  next(world: number): Candidate;
  learn(...shown: Parameters<Search['learn']>): unknown;
};

const chance: Way = (seed) => ({
  next(world) {
    const random = createRandom(seed).stream(`world ${world}`);
    const configuration = draw({ registry, ...asked, experiment: anythingAtOnce, random });
    return { experiment: anythingAtOnce, seed: random.between(0, 0xffff_ffff), configuration };
  },
  learn: () => undefined,
});
const corpus = worldsOfCorpus(await asked.target.corpus?.(), 'the corpus of Qflow');
const search: Way = (seed) =>
  new Search({ registry, ...asked, experiments: [anythingAtOnce], random: createRandom(seed), corpus });
const ways = { chance, search };

const { path, rivals } = await plant();
const suspects = bugs.map(({ name }) => ({ name, rivals: rivals.get(name)! }));

/** The effort for each bug, in their order. */
async function effortsOf(by: keyof typeof ways, time: number): Promise<readonly Effort[]> {
  const chooser = ways[by](FIRST_SEED + time);
  const effects = new Map<string, Effect>();
  /** Of each world. */
  const events: number[] = [];
  const efforts = (): readonly Effort[] => bugs.map(({ name }) => effortFor(name, events, effects));

  const soundRun = async (program: Program): Promise<Swarm | null> => {
    if (efforts().every((effort) => effort.found > 0 || effort.events >= budget)) return null;
    const candidate = chooser.next(events.length + 1);
    const world = { ...candidate, experiment: candidate.experiment.name };
    const run: Swarm['run'] = (trial) => program.try({ ...world, ...trial });
    const sound = await run({ bugs: [] });
    chooser.learn(candidate, sound.features ?? [], sound.tally);
    const seed = events.push(sound.events);
    if (!isFailure(sound) && sound.verdict !== 'lost') return { seed, sound, run };
    console.error(`The engine as it ships fails: ${sound.reason}\n${JSON.stringify(world)}`);
    process.exitCode = 1;
    return soundRun(program);
  };
  // Sound runs take turns, so that search chooses the same worlds on any number of cores.
  let last: Promise<Swarm | null> = Promise.resolve(null);
  const nextSwarm = (program: Program): Promise<Swarm | null> => {
    last = last.then(() => soundRun(program));
    return last;
  };

  await onAllCores(path, async (program) => {
    for (let swarm = await nextSwarm(program); swarm !== null; swarm = await nextSwarm(program)) {
      const { seed } = swarm;
      await tryInSwarm(swarm, suspects, effects);
      for (const { name } of bugs) {
        const effect = effects.get(keyOf(name, seed));
        if (effect?.kind !== 'found') continue;
        console.log(
          `${name} is found by ${by} in scenario ${seed}, after ${sumUpTo(seed, events)} events: ${effect.reason}`,
        );
      }
    }
  });
  return efforts();
}

const compared = bugs.map(({ name }) => ({ name, chance: noEffort, search: noEffort }));
for (let time = 1; time <= times; time++) {
  for (const by of ['search', 'chance'] as const) {
    const efforts = await effortsOf(by, time);
    for (const [place, bug] of compared.entries()) bug[by] = sumOf(bug[by], efforts[place]!);
  }
}
const { text, isWorse } = comparison(compared, times);
console.log(`\n${text}`);
if (isWorse) process.exitCode = 1;
