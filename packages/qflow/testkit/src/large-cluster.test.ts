import { agreement } from '@qflow/checkers';
import { defaultTiming } from '@qflow/engine';
import { expect, test } from 'vitest';
import { engineCluster } from './worlds/engine-cluster.ts';

test('a hundred nodes with ideal cryptography make progress, also with 33 of them gone, and none with 34', () => {
  const { world, nodes, events, ask } = engineCluster({ seed: 1, nodes: 100, timing: defaultTiming });
  let answered = 0;
  const write = (value: string): void =>
    ask(0, { kind: 'write', key: 'k', value }, ({ outcome }) => {
      answered += outcome === 'ok' ? 1 : 0;
    });
  world.run({ untilMs: 500 });
  write('a');
  world.run({ untilMs: 2_000, until: () => answered === 1 });
  expect(answered).toBe(1);

  for (let index = 67; index < 100; index += 1) {
    world.crash(index);
  }
  write('b');
  world.run({ untilMs: 60_000, until: () => answered === 2 });
  expect(answered).toBe(2);
  expect(agreement().check({ events }).verdict).toBe('pass');

  world.crash(66);
  const height = nodes[0]?.status().finalized.height;
  write('c');
  world.run({ untilMs: world.clock.monotonicMs() + 2_000 });
  expect([answered, nodes[0]?.status().finalized.height]).toEqual([2, height]);
}, 240_000);
