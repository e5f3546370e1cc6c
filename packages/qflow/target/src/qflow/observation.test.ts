import type { ClusterNode } from '@qflow/core';
import { expect, test } from 'vitest';
import { type NodeHealth, observationOf } from './observation.ts';

test.each([
  [{ missing: 3, lost: 1 }, 3],
  [{ missing: 3 }, 4],
])('work under way is an execution and the copies of %j that can still come', (blocks, underWay) => {
  const health = { leader: 0, finalized: { height: 1 }, connected: [], executionsUnderWay: 1, blocks };
  expect(observationOf({ name: 'n1' } as ClusterNode, health as unknown as NodeHealth)).toMatchObject({ underWay });
});
