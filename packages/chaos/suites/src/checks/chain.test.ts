import type { HistoryEvent, Json } from '@qflow/checkers';
import { describe, expect, test } from 'vitest';
import { bothHalvesSigned } from './both-halves-signed.ts';
import { accusesNoHonestNode, excludesAccused, finalizesOnlyWithQuorum } from './chain.ts';

type Timed = readonly [atS: number, event: object];

const historyOf = (...timed: readonly Timed[]) => ({
  events: timed
    .toSorted(([one], [other]) => one - other)
    .map(([atS, event], index) => ({ ...event, index, time: atS * 1e9 }) as HistoryEvent),
});
const fault = (atS: number, f: string, value: Json, phase = 'invoked'): Timed => [
  atS,
  { process: 'nemesis', type: 'info', f, value, phase },
];
const report = (atS: number, node: string, event: string, value: Json): Timed => [
  atS,
  { type: 'event', node, event, value, honest: true },
];
/** The block at height h comes at h seconds. */
const blocks = (node: string, from: number, to: number, signers = ['n1']): Timed[] =>
  Array.from({ length: to - from + 1 }, (_, offset) => from + offset).map((height) =>
    report(height, node, 'finalized', { height, digest: `d${height}`, signers }),
  );
const accusation = (atS: number, accused: string | null) =>
  report(atS, 'n1', 'accusation', { height: atS, key: 'k', accused });
const twinOfN4 = fault(1, 'processes.twin', { node: 'n4' });

test.each([
  ['n4', 'pass'],
  ['n2', 'fail'],
  [null, 'inconclusive'],
])('beside a twin of n4, evidence against %s gives %s', (accused, verdict) => {
  expect(accusesNoHonestNode().check(historyOf(twinOfN4, accusation(5, accused))).verdict).toBe(verdict);
});

describe('both-halves-signed', () => {
  const division = (atS: number, cut: string): Timed => {
    const links = cut.split(' ').map((pair) => ({ from: `n${pair[0]}`, to: `n${pair[1]}` }));
    return fault(atS, 'links.cut', { rule: 'rule-1', twins: ['n4'], links });
  };
  const start = [
    ...['n1', 'n2', 'n3'].flatMap((node) => blocks(node, 1, 1)),
    fault(2, 'twin', { tolerated: 1 }, 'proved'),
  ];
  const inTurn = [
    ...start,
    division(2, '14 12 13'),
    division(10, '24 34 12 13'),
    fault(20, 'links.remove', { rule: 'rule-1' }),
  ];
  const verdictOn = (...timed: readonly Timed[]) => bothHalvesSigned().check(historyOf(...timed));

  test('passes where each half was needed for new blocks', () => {
    expect(verdictOn(...inTurn, ...blocks('n2', 2, 19)).verdict).toBe('pass');
  });

  test('does not count the blocks that come after the twin has ended', () => {
    expect(verdictOn(...inTurn, ...blocks('n2', 2, 10), ...blocks('n2', 21, 30))).toMatchObject({
      verdict: 'inconclusive',
      reason: 'nothing shows that the twin of n4 has signed a message',
    });
  });

  test('needs evidence where the honest nodes had a quorum by themselves', () => {
    const connected = [...start, division(2, '14'), ...blocks('n1', 2, 19), ...blocks('n2', 2, 19)];

    expect(verdictOn(...connected).verdict).toBe('inconclusive');
    expect(verdictOn(...connected, accusation(5, 'n4')).verdict).toBe('pass');
  });
});

test.each([
  ['stands still', [...blocks('n1', 1, 10), ...blocks('n1', 21, 30)], 'pass'],
  ['goes on', blocks('n1', 1, 30), 'fail'],
  ['never grows', blocks('n1', 1, 2), 'inconclusive'],
])('a chain that %s without a quorum', (_, chain, verdict) => {
  const paused = [
    fault(10, 'pause', { nodes: ['n3', 'n4'] }, 'proved'),
    fault(20, 'pause', { nodes: ['n3', 'n4'] }, 'healed'),
  ];

  expect(finalizesOnlyWithQuorum({ tolerance: 1 }).check(historyOf(...paused, ...chain)).verdict).toBe(verdict);
});

test.each([
  [['n1'], 'pass'],
  [['n1', 'n4'], 'fail'],
  [[], 'inconclusive'],
])('after the time of a quarantine, the signers %j give %s', (signers, verdict) => {
  const history = historyOf(...blocks('n1', 1, 7, ['n1', 'n4']), accusation(5, 'n4'), ...blocks('n1', 8, 20, signers));

  expect(excludesAccused({ withinMs: 3_000 }).check(history).verdict).toBe(verdict);
});
