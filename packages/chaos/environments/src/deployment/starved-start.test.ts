import { NodeDidNotStart } from '@qflow/core';
import { expect, test } from 'vitest';
import { noteStarvation } from './starved-start.ts';

test.for<[string, NodeDidNotStart['failure'], string | null, number, string | null]>([
  ['explains a late node', 'late', null, 900, '900 ms without running'],
  ['explains a watchdog that took over', null, 'the watchdog has undone everything', 900, '900 ms without running'],
  ['does not explain a node that exited by itself', 'exited', null, 900, null],
  ['is not blamed where it was idle', 'late', null, 0, null],
])('a starved host %s', async ([, failure, uncared, starvedMs, expected]) => {
  const error = new NodeDidNotStart({ name: 'n1', index: 0 }, 'no answer', failure);

  await noteStarvation(error, {
    uncared: () => uncared,
    host: async () => ({ cores: 2, kernel: 'k', load: 0, starvedMs }),
  });

  expect(error.starvation).toBe(expected);
});
