import { expect, test } from 'vitest';
import type { ClusterNode, Observation } from '../../cluster/cluster.ts';
import { Returning } from './recovering-nodes.ts';

const [n1, n2, n3] = [0, 1, 2].map((index) => ({ index, name: `n${index + 1}` }) as ClusterNode) as [
  ClusterNode,
  ClusterNode,
  ClusterNode,
];
const nobody = new Set<string>();

/** Three nodes, of which `n1` was just healed, is linked to these, and has got so far. */
function healed(connected: readonly string[] | undefined, height = 20) {
  let nowMs = 0;
  const said = { connected, height, condition: 'voting' };
  const returning = new Returning({
    clock: { nowNs: () => nowMs * 1e6, sleep: async () => {} },
    observe: async (): Promise<readonly Observation[]> => [
      {
        node: n1,
        answered: true,
        height: said.height,
        condition: said.condition,
        ...(said.connected === undefined ? {} : { connected: said.connected }),
      },
      { node: n2, answered: true, height: 20 },
      { node: n3, answered: true, height: 21 },
    ],
  });
  returning.add([n1]);
  const pass = (ms: number): void => {
    nowMs += ms;
  };
  return { returning, said, pass };
}

test('a node that was healed is returning until it is linked to all others', async () => {
  const { returning, said } = healed(['n2']);
  expect(await returning.names(nobody)).toEqual(['n1']);

  said.connected = ['n2', 'n3'];
  expect(await returning.names(nobody)).toEqual([]);
  expect(returning.isAny).toBe(false);
});

test('a node that is linked and far behind is still returning', async () => {
  const { returning, said } = healed(['n2', 'n3'], 3);
  expect(await returning.names(nobody)).toEqual(['n1']);

  said.height = 18;
  expect(await returning.names(nobody)).toEqual([]);
});

test('a node that says that it fails is still returning', async () => {
  const { returning, said } = healed(['n2', 'n3']);
  said.condition = 'failing';
  expect(await returning.names(nobody)).toEqual(['n1']);

  said.condition = 'voting';
  expect(await returning.names(nobody)).toEqual([]);
});

test('nobody waits for links to a node that is down, nor for one that is harmed again', async () => {
  expect(await healed(['n2']).returning.names(new Set(['n3']))).toEqual([]);
  expect(await healed([]).returning.names(new Set(['n1']))).toEqual([]);
});

test('nobody waits for ever: another fault may have cut the links', async () => {
  const { returning, pass } = healed([]);
  pass(1_501);
  expect(await returning.names(nobody, true)).toEqual([]);
});

test('where nothing else keeps it away, a slow machine gets more time, and not for ever either', async () => {
  const { returning, pass } = healed(['n2', 'n3'], 3);
  pass(6_000);
  expect(await returning.names(nobody)).toEqual(['n1']);

  pass(1);
  expect(await returning.names(nobody)).toEqual([]);
});

test('a target that does not tell of its links is taken to have them', async () => {
  expect(await healed(undefined).returning.names(nobody)).toEqual([]);
});
