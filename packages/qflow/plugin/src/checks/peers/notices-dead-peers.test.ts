import { type At, faultEvent, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { noticesDeadPeers } from './notices-dead-peers.ts';

const links = [
  { from: 'n1', to: 'n2' },
  { from: 'n2', to: 'n1' },
];
const up: At[] = [
  [100, said('n1', 'peer-connected', { peer: 1 })],
  [100, said('n2', 'peer-connected', { peer: 0 })],
];
const stalled: At = [1_000, faultEvent('links.stall', 'invoked', { rule: 'rule-1', links })];
const freed: At = [6_000, faultEvent('links.remove', 'invoked', { rule: 'rule-1', links })];
const lost = (atMs: number, node: string, peer: number): At => [atMs, said(node, 'peer-disconnected', { peer })];
/** What a node says that is awake. */
const awake = (node: string, everyMs = 100): At[] =>
  Array.from({ length: 5_000 / everyMs }, (_, place) => [1_000 + place * everyMs, said(node, 'vote')]);

const check = noticesDeadPeers({ withinMs: 3_000 });

test('passes when both ends of a silent link give it up in time', () => {
  const history = historyAt(...up, stalled, ...awake('n1'), lost(3_500, 'n1', 1), lost(3_700, 'n2', 0), freed);

  expect(check.check(history)).toMatchObject({
    verdict: 'pass',
    measured: [
      { node: 'n1', peer: 'n2', afterMs: 2_500 },
      { node: 'n2', peer: 'n1', afterMs: 2_700 },
    ],
  });
});

test.each([
  ['never notices', [] as At[], /^n1 had not noticed after \d+ ms that n2 was silent, allowed are 3000$/],
  ['notices late', [lost(5_500, 'n1', 1)], /^n1 noticed only after \d+ ms/],
])('fails when an end that was awake %s', (_, more, reason) => {
  const history = historyAt(...up, stalled, ...awake('n1'), ...more, lost(3_700, 'n2', 0), freed);

  expect(check.check(history)).toMatchObject({ verdict: 'fail', reason: expect.stringMatching(reason) });
});

test('counts no time in which a node may have stood still', () => {
  const history = historyAt(...up, stalled, ...awake('n1', 1_000), lost(3_700, 'n2', 0), freed);

  expect(check.check(history)).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining('n1') });
});

test.each([
  ['no link fell silent', historyAt(...up)],
  ['the link was not up', historyAt(stalled, ...awake('n1'), ...awake('n2'), freed)],
  [
    'its ends had been started again, and not found each other yet',
    historyAt(...up, [900, said('n1', 'started')], [900, said('n2', 'started')], stalled, ...awake('n1'), freed),
  ],
])('says nothing when %s', (_, history) => {
  expect(check.check(history)).toMatchObject({ verdict: 'inconclusive' });
});

test('leaves out a node that was dead when the link fell silent', () => {
  const history = historyAt(
    ...up,
    stalled,
    [1_500, said('n1', 'started')],
    ...awake('n1'),
    lost(3_700, 'n2', 0),
    freed,
  );

  expect(check.check(history)).toMatchObject({ verdict: 'pass', measured: [{ node: 'n2' }] });
});

test('leaves out a node to which something else was done meanwhile', () => {
  const killed: At = [2_000, faultEvent('processes.kill', 'invoked', { node: 'n1' })];
  const history = historyAt(...up, stalled, killed, ...awake('n1'), lost(3_700, 'n2', 0), freed);

  expect(check.check(history)).toMatchObject({ verdict: 'pass', measured: [{ node: 'n2' }] });
});
