import { type At, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { oneHistory } from './one-history.ts';

const { check } = oneHistory();
const begins = (atMs: number, node: string, digest: string): At => [
  atMs,
  said(node, 'epoch-begun', { epoch: 1, digest }),
];

test('passes when all begin an epoch after the same block, and says nothing where none ends', () => {
  const history = historyAt(begins(1, 'n1', 'a'), begins(2, 'n2', 'a'));
  expect(check(history)).toMatchObject({ verdict: 'pass', measured: [{ epoch: 1, nodes: 2 }] });
  expect(check(historyAt())).toMatchObject({ verdict: 'inconclusive' });
});

test('fails when two begin it after different blocks, or one stops between two histories', () => {
  expect(check(historyAt(begins(1, 'n1', 'a'), begins(2, 'n2', 'b')))).toMatchObject({
    verdict: 'fail',
    reason: 'n1 and n2 begin epoch 1 after different blocks',
  });
  const halted = said('n2', 'halted', { reason: 'epoch 0 has two ends' });
  expect(check(historyAt(begins(1, 'n1', 'a'), [2, halted]))).toMatchObject({
    verdict: 'fail',
    reason: 'n2 has stopped for good: epoch 0 has two ends',
  });
});
