import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Effect, standingOf } from './effects.ts';
import { lost, type Outcome } from './outcome.ts';
import { type Swarm, tryInSwarm } from './swarm.ts';

const actions = ['unreached', 'none', 'pass', 'inconclusive', 'fail', 'aborted', 'lost'] as const;
type Action = (typeof actions)[number];

interface FakeBug {
  readonly name: string;
  /** Of the bugs that are on in one function, only the first shows. */
  readonly inFunction: number;
  /** By swarm run. A verdict stands for another history that ends so. */
  readonly does: readonly Action[];
}

const SWARMS = 6;
const seeds = Array.from({ length: SWARMS }, (_, run) => 1 + run);

function outcomeOf(bugs: readonly FakeBug[], seed: number, on: readonly string[]): Outcome {
  const shown = bugs
    .filter(({ name }) => on.includes(name))
    .filter((bug, _, all) => all.find(({ inFunction }) => inFunction === bug.inFunction) === bug)
    .map(({ does }) => does[seed - 1]!)
    .filter((action) => action !== 'none' && action !== 'unreached');
  if (shown.includes('lost')) return lost('it hung');
  const reached = bugs.filter(({ does }) => does[seed - 1] !== 'unreached').map(({ name }) => name);
  // Two bugs that show fail together, whatever each does alone.
  const verdict = shown.length > 1 ? 'fail' : (shown[0] ?? 'pass');
  return { verdict, reason: on.join(), reached, marks: shown, events: 0 };
}

/** @returns how many runs it made */
async function tryAll(
  bugs: readonly FakeBug[],
  order: readonly number[],
  effects: Map<string, Effect>,
  mostRuns = Number.POSITIVE_INFINITY,
): Promise<number> {
  const suspects = bugs.map(({ name, inFunction }) => ({
    name,
    rivals: bugs.filter((other) => other.name !== name && other.inFunction === inFunction).map((other) => other.name),
  }));
  let runs = 0;
  for (const seed of order) {
    const run: Swarm['run'] = async ({ bugs: on, whileLike }) => {
      if (++runs > mostRuns) throw new Error('ended');
      const outcome = outcomeOf(bugs, seed, on);
      return whileLike !== undefined && outcome.marks.length > 0 ? { ...outcome, verdict: 'aborted' } : outcome;
    };
    await tryInSwarm({ seed, sound: outcomeOf(bugs, seed, []), run }, suspects, effects);
  }
  return runs;
}

function standingAlone({ name, does }: FakeBug) {
  const seed = 1 + does.findIndex((action) => action === 'fail' || action === 'aborted');
  const tried = seed === 0 ? does : does.slice(0, seed);
  return {
    tried: tried.length,
    reached: tried.filter((action) => action !== 'unreached').length,
    changed: tried.filter((action) => action !== 'unreached' && action !== 'none').length,
    worse: tried.filter((action) => action === 'inconclusive' || action === 'lost').length,
    find: seed === 0 ? null : { seed, reason: name },
  };
}

const anyAction = fc.oneof({ arbitrary: fc.constant<Action>('none'), weight: 4 }, fc.constantFrom(...actions));
const anyBugs = fc
  .array(fc.record({ inFunction: fc.nat(8), does: fc.array(anyAction, { minLength: SWARMS, maxLength: SWARMS }) }), {
    maxLength: 20,
    size: 'max',
  })
  .map((bugs) => bugs.map((bug, place): FakeBug => ({ name: `bug-${place}`, ...bug })));

test('groups show what each bug shows alone, in any order of swarm runs, and wherever the work was ended', async () => {
  const anyOrder = fc.shuffledSubarray(seeds, { minLength: SWARMS });
  await fc.assert(
    fc.property(anyBugs, anyOrder, fc.nat(40), async (bugs, order, endsAfter) => {
      const effects = new Map<string, Effect>();
      await tryAll(bugs, order, effects, endsAfter).catch((thrown) => expect(thrown).toEqual(new Error('ended')));
      await tryAll(bugs, order, effects);

      expect(bugs.map(({ name }) => standingOf(name, SWARMS, effects))).toEqual(bugs.map(standingAlone));
      expect(await tryAll(bugs, order, effects)).toBe(0);
    }),
  );
});

test('bugs that change nothing come to share one run', async () => {
  const does = seeds.map((): Action => 'none');
  const bugs = Array.from({ length: 12 }, (_, place) => ({ name: `bug-${place}`, inFunction: place, does }));
  const effects = new Map<string, Effect>();
  await tryAll(bugs, seeds.slice(0, -1), effects);

  expect(await tryAll(bugs, [SWARMS], effects)).toBe(1);
});
