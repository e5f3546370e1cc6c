import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ClusterNode, Observation } from '../../cluster/cluster.ts';
import { livenessOf } from './liveness.ts';

const nodes: readonly ClusterNode[] = [0, 1, 2, 3].map((index) => ({ name: `n${index + 1}`, index }));
const cluster = { nodes, tolerance: 1 };
const others = (name: string): string[] => nodes.map((node) => node.name).filter((other) => other !== name);
const well = (node: ClusterNode): Observation => ({
  node,
  answered: true,
  condition: 'voting',
  connected: others(node.name),
});
const stalled = { firstServedAfterMs: null, withinMs: 10_000 };

test('progress within the bound is told with the time that it took', () => {
  expect(livenessOf({ firstServedAfterMs: 300, withinMs: 10_000 }, cluster, nodes.map(well))).toMatchObject({
    madeProgress: true,
    could: true,
    summary: 'went on 300 ms after the last heal',
  });
});

test('progress after the bound is none', () => {
  expect(livenessOf({ firstServedAfterMs: 10_100, withinMs: 10_000 }, cluster, nodes.map(well)).madeProgress).toBe(
    false,
  );
});

test('one that stands still with a quorum alive and connected could have gone on', () => {
  const [n1, ...rest] = nodes.map(well);

  expect(livenessOf(stalled, cluster, [{ node: n1!.node, answered: false }, ...rest])).toMatchObject({
    madeProgress: false,
    could: true,
    needed: 3,
    alive: ['n2', 'n3', 'n4'],
    summary: expect.stringContaining('although it could have: 3 of 4 nodes were alive and connected, 3 are needed'),
  });
});

test.each<[string, (node: ClusterNode) => Observation, string]>([
  [
    'too few alive',
    (node) => (node.index < 2 ? { node, answered: false } : well(node)),
    'only 2 of 4 nodes were alive',
  ],
  [
    'too few take part',
    (node) => ({ ...well(node), condition: node.index < 2 ? 'observing' : 'voting' }),
    '4 of 4 nodes were alive, but only 2 in a condition to take part',
  ],
  [
    'they do not reach each other',
    (node) => ({ ...well(node), connected: node.index < 2 ? ['n1', 'n2'] : ['n3', 'n4'] }),
    '4 of 4 nodes were alive, but no more than 2 connected with each other',
  ],
])('one that stands still could not have gone on when %s', (_, observe, why) => {
  const liveness = livenessOf(stalled, cluster, nodes.map(observe));

  expect(liveness).toMatchObject({ madeProgress: false, could: false });
  expect(liveness.summary).toContain(`and could not: ${why}, 3 are needed`);
});

test('those that are told to be connected all reach each other, and no larger group does', async () => {
  const links = fc.array(fc.tuple(fc.nat({ max: 5 }), fc.nat({ max: 5 })), { maxLength: 12 });
  const six = Array.from({ length: 6 }, (_, index) => ({ name: `n${index + 1}`, index }));

  await fc.assert(
    fc.property(links, (broken) => {
      const isCut = (one: number, other: number): boolean =>
        broken.some(([a, b]) => (a === one && b === other) || (a === other && b === one));
      const observations = six.map((node) => ({
        node,
        answered: true,
        connected: six.filter(({ index }) => index !== node.index && !isCut(node.index, index)).map(({ name }) => name),
      }));
      const { connected } = livenessOf(stalled, { nodes: six, tolerance: 1 }, observations);
      const whole = (names: readonly string[]): boolean =>
        names.every((one) => names.every((other) => one === other || !isCut(Number(one[1]) - 1, Number(other[1]) - 1)));
      const largest = Math.max(
        ...Array.from({ length: 64 }, (_, bits) =>
          six.filter((_node, place) => (bits >> place) & 1).map(({ name }) => name),
        )
          .filter(whole)
          .map(({ length }) => length),
      );

      expect(whole(connected)).toBe(true);
      expect(connected).toHaveLength(largest);
    }),
  );
});
