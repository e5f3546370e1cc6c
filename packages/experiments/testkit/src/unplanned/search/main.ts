import { type Candidate, draw, Search, settingsSchema } from '@qflow/chaos-core';
import { createRandom } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/suites';
import { qflow } from '@qflow/targets';
import { bugsNamed, countIn } from '../arguments.ts';
import { type Effect, keyOf } from '../effects.ts';
import { isFailure } from '../outcome.ts';
import { plant } from '../plant.ts';
import { onAllCores, type Program } from '../program.ts';
import { type Storm, tryInStorm } from '../storm.ts';
import { comparison, type Effort, noEffort, sumOf } from './effort.ts';

// Whether search finds bugs with fewer events than chance: `node packages/experiments/testkit/dist/unplanned/search/main.js EVENTS TIMES [NAME...]`.
// Both begin with other worlds each time, and give up after so many events. Both are told of storms alone.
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
    const configuration = draw({ ...asked, experiment: anythingAtOnce, random });
    return { experiment: anythingAtOnce, seed: random.between(0, 0xffff_ffff), configuration };
  },
  learn: () => undefined,
});
const search: Way = (seed) => new Search({ ...asked, experiments: [anythingAtOnce], random: createRandom(seed) });
const ways = { chance, search };

const { path, rivals } = await plant();
const suspects = bugs.map(({ name }) => ({ name, rivals: rivals.get(name)! }));

/** The effort for each bug, in their order. */
async function effortsOf(by: keyof typeof ways, time: number, program: Program): Promise<readonly Effort[]> {
  const chooser = ways[by](FIRST_SEED + time);
  const effects = new Map<string, Effect>();
  let efforts = bugs.map(() => noEffort);
  for (let number = 1; efforts.some(({ found, events }) => found === 0 && events < budget); number++) {
    const candidate = chooser.next(number);
    const world = { ...candidate, experiment: candidate.experiment.name };
    const run: Storm['run'] = (trial) => program.try({ ...world, ...trial });
    const sound = await run({ bugs: [] });
    chooser.learn(candidate, sound.features ?? [], sound.tally);
    if (isFailure(sound) || sound.verdict === 'lost') {
      console.error(`The engine as it ships fails: ${sound.reason}\n${JSON.stringify(world)}`);
      process.exitCode = 1;
    } else {
      await tryInStorm({ seed: number, sound, run }, suspects, effects);
    }
    efforts = efforts.map((effort, place) => {
      if (effort.found > 0) return effort;
      const { name } = bugs[place]!;
      const found = Number(effects.get(keyOf(name, number))?.kind === 'found');
      const sum = sumOf(effort, { found, worlds: 1, events: sound.events });
      if (found > 0) console.log(`${name} is found by ${by} in world ${number}, after ${sum.events} events`);
      return sum;
    });
  }
  return efforts;
}

const compared = bugs.map(({ name }) => ({ name, chance: noEffort, search: noEffort }));
const tasks = Array.from({ length: times }, (_, time) => time + 1)
  .flatMap((time) => (['chance', 'search'] as const).map((by) => ({ by, time })))
  .values();
await onAllCores(path, async (program) => {
  for (const { by, time } of tasks) {
    const efforts = await effortsOf(by, time, program);
    for (const [place, bug] of compared.entries()) bug[by] = sumOf(bug[by], efforts[place]!);
  }
});
const { text, isWorse } = comparison(compared, times);
console.log(`\n${text}`);
if (isWorse) process.exitCode = 1;
