import type { NodeEvent } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { clusterNodesOf } from '../../cluster/services.ts';
import type { FaultRecord } from '../../result/result.ts';
import { chainOf } from './chain.ts';

/** Each letter is the digest of one block, and the block at height h is read at h ms. */
const blocksOf = (node: string, digests: string): NodeEvent[] =>
  [...digests].map((digest, index) => {
    const height = index + 1;
    return {
      index,
      type: 'event',
      node,
      event: 'finalized',
      value: { height, digest },
      honest: true,
      time: height * 1e6,
    };
  });

test('each side of a fork is a branch, also where one grows alone or lags behind', () => {
  const events = [...blocksOf('n1', 'abcd'), ...blocksOf('n2', 'abxyz'), ...blocksOf('n3', 'abx')];
  const faults = [{ description: 'twin', injectedAtMs: 2, healedAtMs: 4 }] as FaultRecord[];

  const chain = chainOf({ events }, 0, faults, { nodes: clusterNodesOf({}, 4), byzantine: new Set(['n4']) })!;

  expect(chain.nodes.map(({ spans }) => spans.map(({ from, to, branch }) => `${from}-${to} on ${branch}`))).toEqual([
    ['1-2 on 0', '3-4 on 1'],
    ['1-2 on 0', '3-5 on 2'],
    ['1-2 on 0', '3-3 on 2'],
    [],
  ]);
  expect(chain.nodes.map(({ isByzantine }) => isByzantine)).toEqual([false, false, false, true]);
  expect(chain.faults).toEqual([{ description: 'twin', from: 2, to: 4 }]);
});
