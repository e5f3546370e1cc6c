import type { Json } from '@qflow/checkers';
import { type At, faultEvent, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { accusesOnlyByzantine } from './accuses-only-byzantine.ts';
import { certifiedByQuorum } from './certified-by-quorum.ts';
import { certifiesWithoutStallers } from './certifies-without-stallers.ts';
import { detectsByzantineNodes } from './detects-byzantine-nodes.ts';
import { refusesTampered } from './refuses-tampered.ts';

const claims = { kind: 'nullify', view: 10_007, digest: '00' };
const lied = (message: string, more: Readonly<Record<string, Json>> = {}): At[1] =>
  ({
    ...said('n2', 'lied', { to: 0, message, shows: 'on-receipt', ...more }),
    honest: false,
  }) as At[1];
const refused = (message: string, node = 'n1', from = 1) => said(node, 'bad-message', { from, reason: 'r', message });
/** The receiver is heard of to the end. */
const end: At = [9_000, said('n1', 'vote')];
const told: At = [1_000, faultEvent('byzantine.lie', 'invoked', { node: 'n2' })];

test('passes when every altered message is refused by its receiver, who names the sender', () => {
  const history = historyAt([1_000, lied('a')], [1_010, refused('a')], [1_100, lied('b')], [1_150, refused('b')], end);

  expect(refusesTampered().check(history)).toMatchObject({
    verdict: 'pass',
    measured: [{ way: 'n2 to n1', told: 2, refused: 2, lost: 0 }],
  });
});

test('fails when an honest node takes up what a Byzantine node made up', () => {
  const history = historyAt(
    [1_000, lied('a', { claims })],
    [1_010, said('n3', 'certificate', claims)],
    [1_011, refused('a')],
    end,
  );

  expect(refusesTampered().check(history)).toMatchObject({
    verdict: 'fail',
    reason: 'n3 took up what n2 had made up',
    evidence: [{ event: 'lied' }, { node: 'n3', event: 'certificate' }],
  });
});

test('fails when a node keeps quiet about what it is sent', () => {
  const lies = ['a', 'b', 'c', 'd', 'e'].map((name): At => [1_000, lied(name)]);

  expect(refusesTampered().check(historyAt(...lies, end))).toMatchObject({ verdict: 'fail' });
});

const diskFailed = said('n1', 'storage-failed', { code: 'ENOSPC' });

test.each<[string, readonly At[], string]>([
  ['waits for its disk', [[900, diskFailed]], 'pass'],
  ['begins to wait for its disk before they arrive', [[1_010, diskFailed]], 'pass'],
  ['waits for its disk only long after', [[5_000, diskFailed]], 'fail'],
  [
    'has its disk back',
    [
      [800, diskFailed],
      [900, said('n1', 'storage-recovered')],
    ],
    'fail',
  ],
  [
    'has restarted since its disk failed',
    [
      [800, diskFailed],
      [900, said('n1', 'started')],
    ],
    'fail',
  ],
  ['cannot store only blocks', [[900, said('n1', 'storage-failed', { log: 'blocks' })]], 'fail'],
  ['has a peer whose disk is full', [[900, said('n3', 'storage-failed')]], 'fail'],
])('judges five unrefused messages to a node that %s', (_, disk, verdict) => {
  const lies = ['a', 'b', 'c', 'd', 'e'].map((name): At => [1_000, lied(name)]);
  const all: At[] = [[100, lied('z')], [110, refused('z')], ...lies, ...disk, end];

  expect(refusesTampered().check(historyAt(...all.sort(([one], [other]) => one - other))).verdict).toBe(verdict);
});

test('is undecided when one message was not refused and may not have come', () => {
  const history = historyAt([1_000, lied('a')], [1_010, refused('a')], [1_100, lied('b')], end);

  expect(refusesTampered().check(history)).toMatchObject({ verdict: 'inconclusive' });
});

test('takes a message for lost whose link failed, and another node’s word for none', () => {
  const failed = said('n1', 'peer-disconnected', { peer: 1 });
  const lost = historyAt([1_000, lied('a')], [1_010, refused('a')], [1_100, lied('b')], [1_200, failed], end);
  const elsewhere = historyAt([1_000, lied('a')], [1_010, refused('a', 'n3')], end, [9_000, said('n3', 'vote')]);

  expect(refusesTampered().check(lost)).toMatchObject({ verdict: 'pass' });
  expect(refusesTampered().check(elsewhere)).toMatchObject({ verdict: 'inconclusive' });
});

test('asks nothing about shares, which nobody looks at before they are needed', () => {
  const history = historyAt(
    [1_000, lied('a')],
    [1_010, refused('a')],
    [1_100, lied('b', { shows: 'when-combined' })],
    end,
  );

  expect(refusesTampered().check(history)).toMatchObject({ verdict: 'pass' });
});

test.each([
  ['nobody lied', historyAt(end)],
  ['the receiver was not heard of any more', historyAt([1_000, lied('a')], [1_010, said('n1', 'vote')])],
])('says nothing when %s', (_, history) => {
  expect(refusesTampered().check(history)).toMatchObject({ verdict: 'inconclusive' });
});

test('passes when only Byzantine nodes are accused', () => {
  const history = historyAt(told, [1_100, refused('a')], [1_200, said('n3', 'evidence', { accused: 1 })]);

  expect(accusesOnlyByzantine().check(history)).toMatchObject({
    verdict: 'pass',
    measured: [
      { accused: 'n2 by n1', count: 1 },
      { accused: 'n2 by n3', count: 1 },
    ],
  });
});

test.each([
  ['another node than the byzantineNode', historyAt(told, [1_100, refused('a', 'n1', 2)])],
  [
    'a node that lies only later',
    historyAt([500, refused('a')], [2_000, faultEvent('byzantine.lie', 'invoked', { node: 'n2' })]),
  ],
  ['an honest peer that gave pieces of a snapshot', historyAt(told, [1_100, said('n1', 'bad-chunk', { peer: 3 })])],
])('fails when an honest node accuses %s', (_, history) => {
  expect(accusesOnlyByzantine().check(history)).toMatchObject({ verdict: 'fail' });
});

test('takes no word for an accusation of whoever has fooled itself about the same execution', () => {
  const accuses = (execution: string) => said('n2', 'evidence', { accused: 0, kind: 'results', execution });
  const history = (execution: string) =>
    historyAt(told, [1_050, lied('a', { execution: 'e1' })], [1_060, refused('a')], [1_100, accuses(execution)]);

  expect(accusesOnlyByzantine().check(history('e1'))).toMatchObject({ verdict: 'pass' });
  expect(accusesOnlyByzantine().check(history('e2'))).toMatchObject({ verdict: 'fail' });
});

test('takes no Byzantine node’s word for an accusation', () => {
  const word = { ...refused('a', 'n2', 0), honest: false } as At[1];

  expect(accusesOnlyByzantine().check(historyAt(told, [1_100, word]))).toMatchObject({ verdict: 'inconclusive' });
});

const contradictions = (count: number, shows = 'when-compared'): At[] =>
  Array.from({ length: count }, (_, place) => [1_000 + place, lied(`${place}`, { shows })]);

test('passes when a node that contradicts itself, or spoils what others combine, is accused for it', () => {
  const found = historyAt(...contradictions(30), [1_100, said('n1', 'evidence', { accused: 1 })]);
  const spoiled = historyAt(...contradictions(30, 'when-combined'), [1_100, refused('a')]);

  expect(detectsByzantineNodes().check(found)).toMatchObject({
    verdict: 'pass',
    measured: [{ liar: 'n2', told: 30, accused: 1 }],
  });
  expect(detectsByzantineNodes().check(spoiled)).toMatchObject({ verdict: 'pass' });
});

test('fails when nobody takes notice of what shows, whomever they accuse', () => {
  const history = historyAt(...contradictions(30), [1_100, said('n3', 'evidence', { accused: 3 })]);

  expect(detectsByzantineNodes().check(history)).toMatchObject({
    verdict: 'fail',
    reason: 'of 30 lies of n2 that show, none was ever noticed',
  });
});

test.each([
  ['few lies were told', historyAt(...contradictions(3))],
  ['nobody heard both', historyAt(...contradictions(40, 'to-others'))],
])('cannot say whether Byzantine nodes are found out when %s', (_, history) => {
  expect(detectsByzantineNodes().check(history)).toMatchObject({ verdict: 'inconclusive' });
});

const statement = { kind: 'notarize', view: 3, digest: 'aa' };
const voted = (atMs: number, node: string, value: Json = statement): At => [atMs, said(node, 'vote', value)];
const certified: At = [20, said('n1', 'certificate', statement)];

test('passes when a quorum signed what is certified, and says what too few signed', () => {
  const alone = voted(5, 'n4', { ...statement, digest: 'bb' });
  const history = historyAt(alone, voted(10, 'n1'), voted(11, 'n2'), voted(12, 'n3'), certified);

  expect(certifiedByQuorum({ quorum: 3 }).check(history)).toMatchObject({
    verdict: 'pass',
    measured: [{ certified: 1, signedByFewer: 1 }],
  });
});

test('fails when fewer had signed by then', () => {
  const history = historyAt(voted(10, 'n1'), voted(11, 'n2'), certified, voted(30, 'n3'));

  expect(certifiedByQuorum({ quorum: 3 }).check(history)).toMatchObject({
    verdict: 'fail',
    reason: 'n1 has a certificate that only n1, n2 had signed, and it takes 3',
  });
});

test('says nothing about signatures when there was none', () => {
  expect(certifiedByQuorum({ quorum: 3 }).check(historyAt(voted(10, 'n1')))).toMatchObject({ verdict: 'inconclusive' });
});

const silent: At = [1_000, faultEvent('byzantine.lie', 'invoked', { node: 'n4', lies: { withhold: 1 } })];
const relented: At = [4_000, faultEvent('byzantine.relent', 'invoked', { node: 'n4' })];
const agreed = [voted(1_500, 'n1'), voted(1_501, 'n2'), voted(1_502, 'n3')];
const certifiedAt = (atMs: number): At => [atMs, said('n1', 'certificate', statement)];

test('passes when a quorum certifies what it says while another one is silent, however late', () => {
  const history = historyAt(silent, ...agreed, certifiedAt(3_000), relented);

  expect(certifiesWithoutStallers({ quorum: 3 }).check(history)).toMatchObject({
    verdict: 'pass',
    measured: [{ staller: 'n4', agreed: 1, certified: 1 }],
  });
});

test('fails when what a quorum says is certified only when the silent one speaks again', () => {
  const history = historyAt(silent, ...agreed, certifiedAt(3_990), relented);

  expect(certifiesWithoutStallers({ quorum: 3 }).check(history)).toMatchObject({
    verdict: 'fail',
    reason: 'notarize 3 aa was signed by 3 and never certified while n4 said nothing',
  });
});

test.each([
  ['nobody kept everything back', historyAt(...agreed, certifiedAt(3_000))],
  ['too few said the same', historyAt(silent, voted(1_500, 'n1'), voted(1_501, 'n2'), relented)],
])('cannot say whether the others need a staller when %s', (_, history) => {
  expect(certifiesWithoutStallers({ quorum: 3 }).check(history)).toMatchObject({ verdict: 'inconclusive' });
});

test('passes without an accusation only where there is nothing to accuse anybody of', () => {
  expect(accusesOnlyByzantine({ isQuiet: true }).check(historyAt(told))).toMatchObject({ verdict: 'pass' });
  expect(accusesOnlyByzantine().check(historyAt(told))).toMatchObject({ verdict: 'inconclusive' });
});
