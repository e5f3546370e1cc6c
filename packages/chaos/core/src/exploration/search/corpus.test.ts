import { expect, test } from 'vitest';
import { Corpus } from './corpus.ts';
import { type KeptWorld, printCorpus, worldsOfCorpus } from './corpus-format.ts';

const world = (seed: number, experiment = 'a'): KeptWorld => ({
  experiment,
  seed,
  configuration: {
    nodes: 4,
    clients: 4,
    conditions: null,
    workload: null,
    baselineMs: 1,
    harmMs: 1,
    timeline: [],
    isTimed: false,
  },
});

/** The higher its seed, the more a world shows. */
function seedsKept(before: readonly KeptWorld[], passed: readonly KeptWorld[]): readonly number[] {
  const corpus = new Corpus(before);
  for (const one of passed) {
    const features = Array.from({ length: one.seed }, (_, place) => `${one.seed} ${place}`);
    corpus.add(one, { events: 100, features, code: new Map() });
  }
  return corpus.worlds().map(({ seed }) => seed);
}

test('better worlds take the place of old ones, and the corpus grows by one for eight that were tried', () => {
  const old = [world(1), world(30)];
  const fresh = Array.from({ length: 16 }, (_, place) => world(2 + place));

  expect(seedsKept(old, [...old, ...fresh])).toEqual([30, 17, 16, 15]);
});

test('an experiment keeps its old worlds where one of them did not pass, or none ran', () => {
  const old = [world(1), world(2), world(3, 'b')];

  expect(seedsKept(old, [old[0]!, world(9), world(8, 'c')])).toEqual([1, 2, 3, 8]);
});

test.each([[[]], [[world(1), world(2, 'b')]]])('a printed corpus is read as it was', (worlds) => {
  expect(worldsOfCorpus(JSON.parse(printCorpus(worlds)), 'file')).toEqual(worlds);
});
