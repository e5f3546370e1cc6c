import { pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { capabilities } from '../cluster/harms/table.ts';
import { crash } from '../faults/crash.ts';
import { choose } from '../run/choose.ts';
import { register } from '../workloads/register.ts';
import { experiment } from './define.ts';
import type { Experiment } from './experiment.ts';
import { fit } from './fits.ts';
import { withNeedsOf } from './needs.ts';
import { at } from './timeline.ts';

const written = (about: NonNullable<Experiment['about']>): Experiment =>
  experiment({
    name: 'nodes/election',
    question: 'Does another node lead?',
    expectation: 'It does.',
    about,
    cluster: { nodes: 1 },
    workload: register(),
    timeline: [at(0, crash({ nodes: 'leader' }))],
    recovery: { withinMs: 1_000 },
    checks: [{ name: 'holds', check: () => pass() }],
  });

const targetOf = (size: number, tolerance: number) => ({
  name: 'kv',
  workloads: ['register'],
  size,
  tolerance: () => tolerance,
});

test.each([
  ['leader', 1, 0, 'it is about a leader, and target "kv" has one node'],
  ['peers', 1, 0, 'it is about peers, and target "kv" has one node'],
  ['leader', 2, 0, undefined],
  ['quorum', 2, 1, 'it is about a quorum, and target "kv" has 2 nodes'],
  ['quorum', 3, 0, 'it is about a quorum, and target "kv" needs all its nodes'],
  ['quorum', 3, 1, undefined],
] as const)('a question about %s, on %i nodes that survive %i: %s', (about, size, tolerance, why) => {
  expect(withNeedsOf(targetOf(size, tolerance), written(about)).inapplicable).toBe(why);
});

test('independent servers have no leader, however many they are', () => {
  expect(withNeedsOf(targetOf(3, 1), written('leader'), true).inapplicable).toContain('are independent');
});

test('an inapplicable experiment runs only by its full name, and then claims no answer to its question', () => {
  const target = targetOf(1, 0);
  const catalogue = [withNeedsOf(target, written('leader'))];
  const chosenBy = (...names: string[]) =>
    fit(choose(catalogue, names)[0]!, { environment: { name: 'processes', offers: capabilities }, target });

  expect([chosenBy(), chosenBy('nodes')]).toMatchObject([{ kind: 'name' }, { kind: 'name' }]);
  expect(chosenBy('nodes', 'nodes/election')).toMatchObject({
    question: 'Do the checks hold under the faults of this experiment?',
    leftOut: [{ what: 'the question "Does another node lead?"', why: expect.stringContaining('has one node') }],
  });
});
