import { type Candidate, draw, Search, settingsSchema } from '@qflow/chaos-core';
import { createRandom } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/suites';
import { qflow } from '@qflow/targets';
import { bugsNamed, countIn } from '../arguments.ts';
import { plant } from '../plant.ts';
import { onAllCores, type Program } from '../program.ts';

// Whether search finds bugs with fewer events than chance: `node packages/experiments/testkit/dist/unplanned/search/main.js WORLDS TIMES [NAME...]`.
// Both begin with other worlds each time, and give up after so many. Both are told of storms alone.

const [, , mostWorlds = '300', howOften = '3', ...names] = process.argv;
const [worlds, times] = [countIn(mostWorlds, 'worlds'), countIn(howOften, 'times')];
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

/** Of all times together. */
interface Effort {
  found: number;
  worlds: number;
  events: number;
}

const { path } = await plant();

async function effortOf(way: Way, bug: string, program: Program): Promise<Effort> {
  const effort = { found: 0, worlds: 0, events: 0 };
  for (let time = 1; time <= times; time++) {
    const chooser = way(FIRST_SEED + time);
    for (let number = 1; number <= worlds; number++) {
      const candidate = chooser.next(number);
      const world = { ...candidate, experiment: candidate.experiment.name };
      const { verdict, events, features = [], tally } = await program.try({ ...world, bugs: [bug] });
      effort.worlds += 1;
      effort.events += events;
      chooser.learn(candidate, features, tally);
      if (verdict !== 'fail') continue;
      const usual = await program.try({ ...world, bugs: [] });
      if (usual.verdict !== 'fail') {
        effort.found += 1;
        break;
      }
      console.error(`The engine as it ships fails, too: ${usual.reason}\n${JSON.stringify(world)}`);
      process.exitCode = 1;
    }
  }
  return effort;
}

const events = { chance: 0, search: 0 };
const tasks = bugs.flatMap(({ name }) => (['chance', 'search'] as const).map((by) => ({ name, by }))).values();
console.log('| bug | by | found | worlds | events |\n|---|---|---|---|---|');
await onAllCores(path, async (program) => {
  for (const { name, by } of tasks) {
    const effort = await effortOf({ chance, search }[by], name, program);
    events[by] += effort.events;
    console.log(`| ${name} | ${by} | ${effort.found} of ${times} | ${effort.worlds} | ${effort.events} |`);
  }
});
console.log(`\nEvents of all: ${events.chance} by chance, ${events.search} by search`);
if (events.search > events.chance) process.exitCode = 1;
