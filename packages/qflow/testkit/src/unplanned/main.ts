import { readFileSync } from 'node:fs';
import { anythingAtOnce } from '@qflow/plugin';
import { bugsNamed, countIn } from './arguments.ts';
import { type Effect, type Effects, standingOf } from './effects.ts';
import { Kept } from './kept.ts';
import { isFailure, type Outcome } from './outcome.ts';
import { plant } from './plant.ts';
import { onAllCores } from './program.ts';
import { type Swarm, tryInSwarm } from './swarm.ts';
import { inWords, tableOf } from './table.ts';

// How many of the bugs that no experiment was made for are found: `node packages/qflow/testkit/dist/unplanned/main.js [RUNS] [NAME...]`.
// Each bug is tried in the same swarm runs. Outcomes are kept beside the program.

const [, , asked = '300', ...names] = process.argv;
const runs = countIn(asked, 'runs');
const chosen = bugsNamed(names);

const { path, rivals } = await plant();
const bugs = chosen.map(({ name }) => ({ name, rivals: rivals.get(name)! }));
const madeFrom = readFileSync(path, 'utf8');
const usual = new Kept<Outcome>(`${path}.outcomes`, madeFrom);
const kept = new Kept<Effect>(`${path}.effects`, madeFrom);
const seeds = Array.from({ length: runs }, (_, run) => 1 + run);

const told = new Map<string, number>();
/** Cores finish their swarm runs in any order, so an earlier swarm run may find a bug again. */
function tellFinds(): void {
  for (const { name } of chosen) {
    const { find } = standingOf(name, runs, kept);
    if (find === null || told.get(name) === find.seed) continue;
    told.set(name, find.seed);
    console.log(`${name} is found in ${inWords(find)}`);
  }
}
const effects: Effects = {
  get: (key) => kept.get(key),
  set(key, effect) {
    kept.set(key, effect);
    if (effect.kind === 'found') tellFinds();
  },
};

/** @returns the number of false alarms */
function report(): number {
  console.log(`\n${tableOf(chosen, runs, effects)}`);
  let [tried, falseAlarms] = [0, 0];
  for (const seed of seeds) {
    const outcome = usual.get(`${seed}`);
    if (outcome === undefined) continue;
    tried += 1;
    if (!isFailure(outcome)) continue;
    falseAlarms += 1;
    console.log(`The engine as it ships fails in ${inWords({ seed, ...outcome })}`);
  }
  console.log(`${falseAlarms} false alarms on the engine as it ships in ${tried} runs`);
  return falseAlarms;
}

process.once('SIGINT', () => {
  report();
  console.log('Ended early: hidden bugs had only the scenarios that the table counts. The same command goes on here.');
  process.exit(130);
});

tellFinds();
const untried = seeds.values();
await onAllCores(path, async (program) => {
  for (const seed of untried) {
    const run: Swarm['run'] = (trial) => program.try({ experiment: anythingAtOnce.name, seed, ...trial });
    let sound = usual.get(`${seed}`);
    if (sound === undefined) {
      sound = await run({ bugs: [] });
      if (sound.verdict === 'lost')
        throw new Error(`The engine as it ships was lost in ${inWords({ seed, ...sound })}`);
      usual.set(`${seed}`, sound);
    }
    if (!isFailure(sound)) await tryInSwarm({ seed, sound, run }, bugs, effects);
  }
});
// A false alarm makes every other figure worthless.
process.exitCode = report() === 0 ? 0 : 1;
