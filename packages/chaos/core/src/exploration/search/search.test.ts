import { qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { experiment } from '../../experiment/define.ts';
import { at, seconds } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import { configured, plainConfiguration } from '../configured.ts';
import { disksLost, mostHarmed } from '../draw-damage.ts';
import { Behaviour } from './behaviour.ts';
import type { KeptWorld } from './corpus-format.ts';
import { type Candidate, Search } from './search.ts';

const one = experiment({
  name: 'nodes/multiple-failures',
  question: '?',
  expectation: '!',
  cluster: { nodes: 4 },
  workload: register(),
  harmMs: seconds(8),
  timeline: [at(500, crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: 500 })],
  recovery: { withinMs: seconds(10) },
  checks: [{ name: 'holds', check: () => ({ verdict: 'pass' }) }],
});
const tolerance = (size: number): number => Math.floor((size - 1) / 3);
const searchWith = (seed: number, corpus: readonly KeptWorld[] = []) =>
  new Search({
    registry,
    corpus,
    experiments: [one],
    target: { tolerance },
    settings: settingsSchema.parse({}),
    random: createRandom(seed),
  });

/** As if each further fault, and each place for it, showed something new. */
const featuresOf = ({ configuration }: Candidate): readonly string[] =>
  configuration.timeline.map(
    ({ fault, starts }) => `${fault.kind} ${Math.floor(('atMs' in starts ? starts.atMs : 0) / 500)}`,
  );

test('worlds that showed something new are changed further, and never harm more than the system tolerates', () => {
  const search = searchWith(1);
  let most = 0;
  for (let tried = 0; tried < 150; tried += 1) {
    const candidate = search.next();
    const { configuration } = candidate;
    const { timeline } = configured(one, configuration);
    const { nodes, harmMs } = configuration;
    expect(configuration.timeline[0]!.fault).toEqual(plainConfiguration(one).timeline[0]!.fault);
    expect(mostHarmed(timeline, harmMs, { nodes, tolerance: tolerance(nodes) })).toBeLessThanOrEqual(tolerance(nodes));
    expect(disksLost(timeline, tolerance(nodes))).toBeLessThanOrEqual(tolerance(nodes));
    search.learn(candidate, featuresOf(candidate));
    most = Math.max(most, timeline.length);
  }
  // A single draw adds six at most.
  expect(most).toBeGreaterThan(7);
  expect(search.kept).toBeLessThan(100);
});

test('the same seed searches in the same way', () => {
  const tried = (seed: number): readonly Candidate[] => {
    const search = searchWith(seed);
    return Array.from({ length: 15 }, () => {
      const candidate = search.next();
      search.learn(candidate, featuresOf(candidate));
      return candidate;
    });
  };
  expect(tried(3)).toEqual(tried(3));
  expect(tried(3)).not.toEqual(tried(4));
});

test('an experiment begins with its own kept scenarios, but for outages that it does not allow', () => {
  const configuration = plainConfiguration(one);
  const kept = (seed: number, more: Partial<KeptWorld> = {}) => ({
    experiment: one.name,
    seed,
    configuration,
    ...more,
  });
  const search = searchWith(1, [
    kept(7),
    kept(1, { experiment: 'nodes/another' }),
    kept(2, { configuration: { ...configuration, isOutage: true } }),
    kept(5),
  ]);

  expect(search.waiting).toBe(2);
  expect([search.next(), search.next()]).toEqual([7, 5].map((seed) => ({ experiment: one, seed, configuration })));
  expect(search.next().configuration).not.toBe(configuration);
});

test('two runs are alike when the same events followed each other, about as often', () => {
  const run = (...events: readonly string[]): readonly string[] => {
    const behaviour = new Behaviour();
    behaviour.note({ type: 'phase', phase: 'harm', time: 0, index: 0 });
    for (const [at, event] of events.entries()) {
      behaviour.note({ type: 'event', node: `n${(at % 2) + 1}`, event, time: at, index: at + 1, value: null });
    }
    return [...behaviour.features()].sort();
  };
  expect(run('a', 'a', 'b', 'b')).toEqual(['>a', 'a*1', 'a>b', 'b*1']);
  expect(run('a', 'a', 'b', 'b', 'b')).toEqual(run('a', 'a', 'b', 'b'));
  expect(run('b', 'b', 'a', 'a')).not.toEqual(run('a', 'a', 'b', 'b'));
});
