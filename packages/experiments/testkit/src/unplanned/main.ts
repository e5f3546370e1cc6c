import { readFileSync } from 'node:fs';
import { anythingAtOnce } from '@qflow/suites';
import { bugsNamed, countIn } from './arguments.ts';
import type { UnplannedBug } from './bug.ts';
import { sets, unplannedBugs } from './bugs.ts';
import { lastDifference } from './places.ts';
import { plant } from './plant.ts';
import { onAllCores, Program } from './program.ts';
import type { Outcome, World } from './trial.ts';

// How many of the bugs that no experiment was made for are found: `node packages/experiments/testkit/dist/unplanned/main.js [RUNS] [NAME...]`.
// Each bug is tried in the same storms. Outcomes are kept beside the programs.

const [, , asked = '300', ...names] = process.argv;
const runs = countIn(asked, 'runs');
const chosen = bugsNamed(names);

const [soundOne, ...broken] = await plant([null, ...unplannedBugs]);
const soundEngine = readFileSync(soundOne!.engine, 'utf8');
/** Where the engines differ. */
const places = broken.map(({ engine }) => lastDifference(soundEngine, readFileSync(engine, 'utf8')));

const worlds: readonly World[] = Array.from({ length: runs }, (_, run) => ({
  experiment: anythingAtOnce.name,
  seed: 1 + run,
}));
const isFailure = ({ verdict }: Outcome): boolean => verdict === 'fail' || verdict === 'aborted';
const inWords = ({ experiment, seed }: World, { reason }: Outcome): string =>
  `${experiment}, seed ${seed}: ${reason.replace(/\s+/g, ' ').slice(0, 160)}`;

console.log(
  '| part | bug | runs with its code | tried | of them passed no more | found by |\n|---|---|---|---|---|---|',
);

const usual = new Map<World, Outcome>();
const untried = worlds.values();
await onAllCores(async () => {
  const sound = new Program(soundOne!, places);
  for (const world of untried) {
    const outcome = await sound.try(world);
    if (outcome.verdict === 'lost') throw new Error(`The engine as it ships was lost in ${inWords(world, outcome)}`);
    usual.set(world, outcome);
  }
  sound.end();
});

const found = new Set<UnplannedBug>();
const hidden = chosen.values();
await onAllCores(async () => {
  for (const bug of hidden) {
    const number = unplannedBugs.indexOf(bug);
    const program = new Program(broken[number]!);
    // Without the changed code a run is the same to the last event.
    const telling = worlds.filter((world) => usual.get(world)!.ran.includes(places[number]!));
    let [tried, worse, by] = [0, 0, '–'];
    for (const world of telling) {
      if (isFailure(usual.get(world)!)) continue;
      const outcome = await program.try(world);
      tried += 1;
      if (!isFailure(outcome)) {
        worse += usual.get(world)!.verdict === 'pass' && outcome.verdict !== 'pass' ? 1 : 0;
        continue;
      }
      found.add(bug);
      by = inWords(world, outcome);
      break;
    }
    program.end();
    console.log(`| ${bug.part} | ${bug.name} | ${telling.length} | ${tried} | ${worse} | ${by} |`);
  }
});
console.log(`\n${found.size} of ${chosen.length} found within ${runs} runs each`);
for (const [name, bugs] of Object.entries(sets)) {
  const tried = bugs.filter((bug) => chosen.includes(bug));
  console.log(`${tried.filter((bug) => found.has(bug)).length} of ${tried.length} of the ${name} set`);
}

let falseAlarms = 0;
for (const [world, outcome] of usual) {
  if (!isFailure(outcome)) continue;
  falseAlarms += 1;
  console.log(`The engine as it ships fails in ${inWords(world, outcome)}`);
}
console.log(`${falseAlarms} false alarms on the engine as it ships in ${worlds.length} runs`);
// A false alarm makes every other figure worthless.
process.exitCode = falseAlarms === 0 ? 0 : 1;
