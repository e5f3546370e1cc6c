import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { clusterNodesOf } from '../../cluster/services.ts';
import { harmedTogether } from '../../experiment/schedule.ts';
import { withhold } from './on-links.ts';
import { drawDivisions, twin } from './twin.ts';

const nodes = clusterNodesOf({}, 4);

function cutBy(names: string[], division = {}): readonly string[] {
  const victims = nodes.filter(({ name }) => names.includes(name));
  const links = twin({ nodes: { names }, divisions: [division] }).cuts!({ nodes, tolerance: 1 }, victims);
  return [...new Set(links.map(({ from, to }) => [from, to].toSorted().join('-')))].toSorted();
}

test('one twin takes over one peer, and the honest nodes still hear each other', () => {
  expect(cutBy(['n4'])).toEqual(['n3-n4']);
});

test('two twins cut the parts off from each other, since each has a quorum', () => {
  expect(cutBy(['n3', 'n4'])).toEqual(['n1-n2', 'n2-n3', 'n2-n4']);
  expect(cutBy(['n3', 'n4'], { apart: false })).toEqual(['n2-n3', 'n2-n4']);
});

test.each([
  [['n9'], '"peers" names n9'],
  [['n4'], 'the twins would have no peer'],
])('the peers %j are refused', (peers, message) => {
  expect(() => cutBy(['n4'], { peers })).toThrow(message);
});

test('a Byzantine node counts as faulty, beside the nodes that its division cuts off', () => {
  const one = { role: 'any', count: 1 } as const;

  expect(harmedTogether([twin({ nodes: one })], 1, 4)).toBe(1);
  expect(harmedTogether([withhold({ nodes: one, peers: ['n1'] })], 1, 4)).toBe(1);
  expect(harmedTogether([twin({ nodes: { names: ['n4'] }, divisions: [{ peers: ['n1'], apart: true }] })], 1, 4)).toBe(
    4,
  );
});

test('each drawn division is one that the fault takes', () => {
  for (let seed = 0; seed < 50; seed++) {
    const { options } = drawDivisions(createRandom(seed), ['n1', 'n2'], [300, 1_500, 7_000]);

    expect(
      twin({ nodes: { names: ['n3', 'n4'] }, ...options }).cuts!({ nodes, tolerance: 1 }, nodes.slice(2)),
    ).not.toEqual([]);
  }
});
