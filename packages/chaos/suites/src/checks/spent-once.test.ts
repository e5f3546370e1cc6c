import { type At, end, historyAt, invoke } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { spentOnce } from './spent-once.ts';

const check = spentOnce();
const value = { from: 'p1', to: 's1', amount: 100, opening: 100 };

/** Somebody spends the purse through a node, from one moment to another. */
const spends = (process: number, fromMs: number, toMs: number, type: 'ok' | 'fail' | 'info'): At[] => [
  [fromMs, invoke(process, { f: 'transfer', value, node: `n${process}` })],
  [toMs, end(process, type, { f: 'transfer', value, node: `n${process}` })],
];
const reads = (atMs: number, balance: number): At[] => [
  [atMs, invoke(9, { f: 'read' })],
  [atMs + 0.5, end(9, 'ok', { f: 'read', value: { p1: balance, s1: 200 - balance } })],
];
const judge = (...events: readonly At[]) =>
  check.check(historyAt(...[...events].sort(([one], [other]) => one - other)));

test('passes when one of two that race succeeds, and the purse stays empty', () => {
  const history = [...reads(0, 100), ...spends(1, 1, 4, 'ok'), ...spends(2, 2, 5, 'fail'), ...reads(6, 0)];
  expect(judge(...history)).toMatchObject({ verdict: 'pass', measured: [{ raced: 1 }] });
});

test('fails when both succeed, be it at once or one after the other', () => {
  const reason = '200 were spent of the 100 in p1, through n1 and n2';
  expect(judge(...spends(1, 1, 4, 'ok'), ...spends(2, 2, 5, 'ok'))).toMatchObject({ verdict: 'fail', reason });
  expect(judge(...spends(1, 1, 2, 'ok'), ...spends(2, 3, 4, 'ok'))).toMatchObject({ verdict: 'fail', reason });
});

test('fails when what was spent is there again', () => {
  expect(judge(...spends(1, 1, 4, 'ok'), ...spends(2, 2, 5, 'fail'), ...reads(6, 100))).toMatchObject({
    verdict: 'fail',
    reason: 'p1 holds 100 again, after it was said to be spent',
  });
});

test('shows nothing where nobody raced', () => {
  expect(judge(...spends(1, 1, 2, 'ok'), ...spends(2, 3, 4, 'fail'))).toMatchObject({ verdict: 'inconclusive' });
  expect(judge(...reads(0, 100))).toMatchObject({ verdict: 'inconclusive' });
});
