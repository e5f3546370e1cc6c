import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { ClusterNode } from '../cluster/cluster.ts';
import type { DirectedLink } from '../cluster/controls.ts';
import { type LinkShape, linksOf } from './link-shape.ts';

const clusterOf = (size: number) => ({
  nodes: Array.from({ length: size }, (_, index): ClusterNode => ({ name: `n${index + 1}`, index })),
  tolerance: Math.floor((size - 1) / 3),
});
const seven = clusterOf(7);
const named = (...names: readonly string[]): readonly ClusterNode[] =>
  names.map((name) => seven.nodes.find((node) => node.name === name)!);

/** Groups of nodes that still reach each other, directly and both ways, as words: `n1 n2 | n3`. */
function sides(links: readonly DirectedLink[]): string {
  const groups: string[][] = [];
  for (const { name } of seven.nodes) {
    const found = groups.find((group) => group.every((other) => !isCut(links, name, other)));
    if (found === undefined) groups.push([name]);
    else found.push(name);
  }
  return groups.map((group) => group.join(' ')).join(' | ');
}

const isCut = (links: readonly DirectedLink[], one: string, other: string): boolean =>
  links.some(({ from, to }) => (from === one && to === other) || (from === other && to === one));

describe('which links are taken', () => {
  test.each<readonly [string, readonly ClusterNode[], LinkShape, string]>([
    ['two halves', named('n5', 'n6', 'n7'), 'aside', 'n1 n2 n3 n4 | n5 n6 n7'],
    ['one against the rest', named('n3'), 'apart', 'n1 n2 n4 n5 n6 n7 | n3'],
    ['everybody alone', seven.nodes, 'apart', 'n1 | n2 | n3 | n4 | n5 | n6 | n7'],
    ['regions', seven.nodes, { regions: [3, 2, 2] }, 'n1 n2 n3 | n4 n5 | n6 n7'],
    [
      'regions in the order of the nodes that are chosen',
      named('n7', 'n1', 'n2', 'n3', 'n4', 'n5', 'n6'),
      { regions: [2, 5] },
      'n1 n7 | n2 n3 n4 n5 n6',
    ],
    [
      'one region cut off',
      seven.nodes,
      {
        regions: [3, 2, 2],
        between: [
          [0, 1],
          [1, 2],
        ],
      },
      'n1 n2 n3 n6 n7 | n4 n5',
    ],
  ])('%s', (_, chosen, shape, left) => {
    expect(sides(linksOf(seven, chosen, shape, 'both'))).toBe(left);
  });

  test('a bridge sees everybody, and is all that the two halves share', () => {
    const links = linksOf(seven, named('n4'), 'bridge', 'both');

    expect(links.some(({ from, to }) => from === 'n4' || to === 'n4')).toBe(false);
    expect(isCut(links, 'n1', 'n5')).toBe(true);
    expect(isCut(links, 'n1', 'n3')).toBe(false);
    expect(links).toHaveLength(2 * 3 * 3);
  });

  test('in a ring of any size each node reaches a quorum with itself, and not everybody where that is more', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 4, max: 16 }), (size) => {
        const cluster = clusterOf(size);
        const links = linksOf(cluster, cluster.nodes, 'ring', 'both');
        const reached = cluster.nodes.map(
          ({ name }) => cluster.nodes.filter((other) => !isCut(links, name, other.name)).length,
        );

        expect(Math.min(...reached)).toBeGreaterThanOrEqual(size - cluster.tolerance);
        expect(Math.max(...reached)).toBeLessThanOrEqual(size - cluster.tolerance + 1);
      }),
    );
  });

  test('one way is half of it: what the nodes say, or what they hear', () => {
    const both = linksOf(seven, named('n1', 'n2'), 'aside', 'both');
    const from = linksOf(seven, named('n1', 'n2'), 'aside', 'from');
    const to = linksOf(seven, named('n1', 'n2'), 'aside', 'to');

    expect(from.every((link) => ['n1', 'n2'].includes(link.from) && !['n1', 'n2'].includes(link.to))).toBe(true);
    expect(to).toEqual(from.map((link) => ({ from: link.to, to: link.from })));
    expect(new Set(both)).toEqual(new Set([...from, ...to]));
  });

  test.each<readonly [LinkShape, string]>([
    [{ regions: [3, 3] }, 'Regions of 3, 3 nodes are 6, and chosen are 7.'],
    [{ regions: [5, 2], between: [[0, 2]] }, 'There are no regions 0 and 2 among 2.'],
  ])('regions that are none are refused: %j', (shape, message) => {
    expect(() => linksOf(seven, seven.nodes, shape, 'both')).toThrow(message);
  });
});
