import { type At, faultEvent, historyAt, phase, said } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { findsTheOthers } from './finds-the-others.ts';
import { knowsWhenAlone } from './knows-when-alone.ts';

const links = (atMs: number, ...peers: number[]): readonly At[] =>
  peers.map((peer) => [atMs, said('n1', 'peer-connected', { peer })]);
const cut: readonly At[] = [
  ...links(5, 1, 2, 3),
  [20, faultEvent('partition', 'proved', { nodes: ['n1'], injectedAtMs: 10 })],
  [30, said('n1', 'started')],
  ...links(35, 1),
];
const whole: At = [100, faultEvent('links.remove', 'invoked', { rule: 'rule-1' })];
const end: At = [9_000, phase('judgement')];

describe('knows-when-alone', () => {
  const { check } = knowsWhenAlone();

  test('passes when a node that comes back into a partition reaches a quorum only afterwards', () => {
    const history = historyAt(...cut, whole, [110, said('n1', 'quorum-reached')]);
    expect(check(history)).toMatchObject({ verdict: 'pass', measured: [{ node: 'n1' }] });
  });

  test('fails when it takes Byzantine nodes for a quorum, and says nothing of one that was there before', () => {
    expect(check(historyAt(...cut, [50, said('n1', 'quorum-reached')], whole))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 says that it reaches a quorum while it is cut off',
    });
    const stayed = cut.filter(([atMs]) => atMs !== 30);
    expect(check(historyAt(...stayed, whole))).toMatchObject({ verdict: 'inconclusive' });
  });
});

describe('finds-the-others', () => {
  const { check } = findsTheOthers({ withinMs: 1_000 });

  test('passes when the node has all its links again, and fails when it keeps to who spoke to it', () => {
    expect(check(historyAt(...cut, whole, ...links(500, 2, 3), end))).toMatchObject({ verdict: 'pass' });
    expect(check(historyAt(...cut, whole, end))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 was linked to 1 of 3 peers 1000 ms after its links were whole',
    });
  });

  test('says nothing where the run ends too soon', () => {
    expect(check(historyAt(...cut, whole, [200, phase('judgement')]))).toMatchObject({ verdict: 'inconclusive' });
  });
});
