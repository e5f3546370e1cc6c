import { FINAL_READS } from '@qflow/checkers';
import { documentsMerged, replacedForGood, servesDocumentsApart } from '@qflow/suites';
import { type At, end, faultEvent, historyAt, invoke, phase } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { ledgerNeedsQuorum } from '../consensus/ledger-needs-quorum.ts';

const added = (
  atMs: number,
  process: number,
  node: string,
  value: string,
  type: 'ok' | 'fail' | 'info' = 'ok',
): At[] => [
  [atMs, invoke(process, { f: 'add', key: 'd1', value, node })],
  [atMs + 1, end(process, type, { f: 'add', key: 'd1', value, node })],
];
const read = (atMs: number, process: number, node: string, entries: readonly string[]): At[] => [
  [atMs, invoke(process, { f: 'entries', key: 'd1', node })],
  [atMs + 1, end(process, 'ok', { f: 'entries', key: 'd1', value: [...entries], node })],
];

describe('documents-merged', () => {
  const check = documentsMerged();
  const both = [...added(0, 1, 'n1', 'a'), ...added(2, 2, 'n2', 'b')];

  test('passes when every node has what each of them has acknowledged', () => {
    const history = historyAt(
      ...both,
      [8, phase(FINAL_READS)],
      ...read(10, 1, 'n1', ['a', 'b']),
      ...read(12, 2, 'n2', ['a', 'b']),
    );

    expect(check.check(history)).toEqual({
      verdict: 'pass',
      measured: [{ added: 2, documents: 1, finalReads: 2 }],
    });
  });

  test('fails when a node lacks what another has acknowledged, by name', () => {
    const history = historyAt(...both, [8, phase(FINAL_READS)], ...read(10, 1, 'n1', ['a']));

    expect(check.check(history)).toMatchObject({
      verdict: 'fail',
      reason: 'n1 lacks 1 entries of d1 that were acknowledged, by n2',
    });
  });

  test('a disk that is emptied takes along what nobody else had, and no more', () => {
    const emptied: At = [5, faultEvent('disks.wipe', 'invoked', { node: 'n2' })];
    const inTheEnd = (...before: readonly At[]) =>
      historyAt(...both, ...before, emptied, [8, phase(FINAL_READS)], ...read(10, 1, 'n1', ['a']));

    expect(check.check(inTheEnd()).verdict).toBe('pass');
    expect(check.check(inTheEnd(...read(4, 3, 'n1', ['a', 'b']))).verdict).toBe('fail');
    expect(check.check(inTheEnd(...read(4, 3, 'n2', ['a', 'b']))).verdict).toBe('pass');
    const killed: At = [5, faultEvent('processes.kill', 'invoked', { node: 'n1' })];
    expect(check.check(inTheEnd(...read(4, 3, 'n1', ['a', 'b']), killed)).verdict).toBe('pass');
    expect(check.check(historyAt(emptied, ...both, [8, phase(FINAL_READS)], ...read(10, 1, 'n1', ['a']))).verdict).toBe(
      'fail',
    );
  });

  test('what a side does not know yet is no loss before the end', () => {
    const history = historyAt(
      ...both,
      ...read(5, 1, 'n1', ['a']),
      [8, phase(FINAL_READS)],
      ...read(10, 1, 'n1', ['a', 'b']),
    );

    expect(check.check(history).verdict).toBe('pass');
  });

  test('what may have been added may be there, on all nodes or on none', () => {
    const perhaps = [...both, ...added(4, 3, 'n1', 'c', 'info'), [8, phase(FINAL_READS)] as At];
    const one = [...perhaps, ...read(10, 1, 'n1', ['a', 'b', 'c'])];

    expect(check.check(historyAt(...one)).verdict).toBe('pass');
    expect(check.check(historyAt(...one, ...read(12, 2, 'n2', ['a', 'b'])))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 and n2 have different entries in d1',
    });
  });

  test.each([
    ['that nobody added', [], /which nobody added/],
    ['whose addition was refused', added(4, 3, 'n1', 'x', 'fail'), /whose addition was refused/],
  ])('fails on an entry %s', (_, more, reason) => {
    const history = historyAt(...both, ...more, ...read(10, 1, 'n1', ['a', 'x']));

    expect(check.check(history)).toMatchObject({ verdict: 'fail', reason: expect.stringMatching(reason) });
  });

  test('is inconclusive when nothing was added, or nothing read in the end', () => {
    expect(check.check(historyAt([0, phase(FINAL_READS)])).verdict).toBe('inconclusive');
    expect(check.check(historyAt(...both, ...read(5, 1, 'n1', ['a']))).verdict).toBe('inconclusive');
  });
});

const apart: readonly At[] = [
  [0, phase('harm')],
  [10, faultEvent('partition', 'proved', { nodes: ['n1'] })],
];

describe('serves-documents-apart', () => {
  const check = servesDocumentsApart({ atLeast: 1 });

  test('passes when nodes of both parts acknowledge', () => {
    const history = historyAt(...apart, ...added(20, 1, 'n1', 'a'), ...added(30, 2, 'n2', 'b'), [90, phase('heal')]);

    expect(check.check(history)).toEqual({ verdict: 'pass', measured: [{ cutOff: 1, others: 1 }] });
  });

  test('fails when one part serves nobody who asks', () => {
    const refused = [...added(20, 1, 'n1', 'a', 'fail'), ...added(22, 3, 'n1', 'c', 'fail')];
    const history = historyAt(...apart, ...refused, ...added(30, 2, 'n2', 'b'), [90, phase('heal')]);

    expect(check.check(history)).toMatchObject({
      verdict: 'fail',
      reason: 'cut off, n1 acknowledged 0 entries, the others 1: at least 1 each were expected',
    });
  });

  test('a node that is killed meanwhile belongs to no part, whose time goes on', () => {
    const killed: At = [12, faultEvent('crash', 'proved', { nodes: ['n3'] })];
    const back: At = [40, faultEvent('crash', 'healed', { nodes: ['n3'] })];
    const unserved = [...added(22, 3, 'n3', 'c', 'fail'), ...added(24, 3, 'n3', 'd', 'fail')];
    const history = (...n2: readonly At[]) =>
      historyAt(...apart, killed, ...added(20, 1, 'n1', 'a'), ...unserved, ...n2, back, [90, phase('heal')]);

    expect(check.check(history(...added(30, 2, 'n2', 'b')))).toEqual({
      verdict: 'pass',
      measured: [{ cutOff: 1, others: 1 }],
    });
    expect(check.check(history()).verdict).toBe('inconclusive');
  });

  test('one partition in which a part was hardly asked leaves the verdict to the others', () => {
    const again: readonly At[] = [
      [40, faultEvent('partition', 'healed', { nodes: ['n1'] })],
      [50, faultEvent('partition', 'proved', { nodes: ['n2'] })],
    ];
    const first = [...added(20, 1, 'n1', 'a'), ...added(30, 2, 'n2', 'b')];
    const history = historyAt(...apart, ...first, ...again, ...added(60, 1, 'n1', 'c'), [90, phase('heal')]);

    expect(check.check(history)).toEqual({ verdict: 'pass', measured: [{ cutOff: 1, others: 1 }] });
  });

  test('is inconclusive when one part was hardly asked, or nothing was cut', () => {
    const history = historyAt(...apart, ...added(30, 2, 'n2', 'b'), [90, phase('heal')]);

    expect(check.check(history).verdict).toBe('inconclusive');
    expect(check.check(historyAt(...added(30, 2, 'n2', 'b'))).verdict).toBe('inconclusive');
  });
});

describe('ledger-needs-quorum', () => {
  const check = ledgerNeedsQuorum();
  const asked = (answeredBy: string): At[] => [
    [20, invoke(1, { f: 'write', value: 'v', node: 'n1' })],
    [30, end(1, 'ok', { f: 'write', value: 'v', node: answeredBy })],
  ];

  test('passes when what is asked at a node that is cut off is answered by the others', () => {
    expect(check.check(historyAt(...apart, ...asked('n2'), [90, phase('heal')]))).toEqual({
      verdict: 'pass',
      measured: [{ attempts: 1, served: 1 }],
    });
  });

  test('fails when a node that is cut off answers', () => {
    expect(check.check(historyAt(...apart, ...asked('n1'), [90, phase('heal')]))).toMatchObject({
      verdict: 'fail',
      reason: 'n1 answered "write" while it was cut off from every quorum',
    });
  });

  test('a node that was killed is not cut off, and answers as soon as it is back', () => {
    const killed: At = [12, faultEvent('crash', 'proved', { nodes: ['n2'] })];

    expect(check.check(historyAt(...apart, killed, ...asked('n2'), [90, phase('heal')])).verdict).toBe('pass');
    expect(check.check(historyAt(...apart, killed, ...asked('n1'), [90, phase('heal')])).verdict).toBe('fail');
  });

  test('what a node answers from its documents is none of its business', () => {
    const history = historyAt(...apart, ...asked('n2'), ...added(40, 2, 'n1', 'a'), [90, phase('heal')]);

    expect(check.check(history).verdict).toBe('pass');
  });

  test('is inconclusive when nobody asked a node that is cut off', () => {
    expect(check.check(historyAt(...apart, [90, phase('heal')])).verdict).toBe('inconclusive');
  });
});

describe('replaced-for-good', () => {
  const check = replacedForGood();
  const renamed = (atMs: number, node: string, value: string): At[] => [
    [atMs, invoke(atMs, { f: 'rename', key: 'd1', value, node })],
    [atMs + 1, end(atMs, 'ok', { f: 'rename', key: 'd1', value, node })],
  ];
  const shown = (atMs: number, node: string, value: string | null): At[] => [
    [atMs, invoke(atMs, { f: 'title', key: 'd1', node })],
    [atMs + 1, end(atMs, 'ok', { f: 'title', key: 'd1', value, node })],
  ];
  const apart: readonly At[] = [
    [10, faultEvent('partition', 'proved', { nodes: ['n1'] })],
    ...renamed(12, 'n1', 'a'),
    ...renamed(14, 'n2', 'b'),
    [20, faultEvent('partition', 'healed', { nodes: ['n1'] })],
  ];
  const inTheEnd: At = [100, phase(FINAL_READS)];

  test.each(['a', 'b'])('passes whichever title of a conflict stays: %s', (stays) => {
    expect(check.check(historyAt(...apart, inTheEnd, ...shown(101, 'n1', stays), ...shown(103, 'n2', stays)))).toEqual({
      verdict: 'pass',
      measured: [{ renamed: 2, conflicts: 1, finalReads: 2 }],
    });
  });

  test('fails when a title comes back that the same node had replaced', () => {
    const replaced = [...apart, ...renamed(30, 'n1', 'c'), inTheEnd];
    expect(check.check(historyAt(...replaced, ...shown(101, 'n2', 'a')))).toMatchObject({
      verdict: 'fail',
      reason: 'n2 shows "a" as the title of d1, which n1 had replaced by "c"',
    });
    // What another node did not know of, it has not replaced.
    expect(check.check(historyAt(...replaced, ...shown(101, 'n2', 'b'))).verdict).toBe('pass');
  });

  test('a node whose disk was emptied may have replaced a title in vain', () => {
    const emptied: At = [40, faultEvent('disks.wipe', 'invoked', { node: 'n1' })];
    const replaced = [...apart, ...renamed(30, 'n1', 'c'), emptied, inTheEnd];

    expect(check.check(historyAt(...replaced, ...shown(101, 'n2', 'a'))).verdict).toBe('pass');
  });

  test('a node whose disk was emptied before may not have known the title that it had given', () => {
    const emptied: At = [28, faultEvent('disks.wipe', 'invoked', { node: 'n1' })];
    const replaced = [...apart, emptied, ...renamed(30, 'n1', 'c'), inTheEnd];

    expect(check.check(historyAt(...replaced, ...shown(101, 'n2', 'a'))).verdict).toBe('pass');
  });

  test('before the end a node answers for itself alone', () => {
    const replaced = [...apart, ...renamed(30, 'n1', 'c')];
    const last = [inTheEnd, ...shown(101, 'n2', 'c')];
    expect(check.check(historyAt(...replaced, ...shown(40, 'n2', 'a'), ...last)).verdict).toBe('pass');
    expect(check.check(historyAt(...replaced, ...shown(40, 'n1', 'a'), ...last)).verdict).toBe('fail');
  });

  test('fails where a title is gone, or was never given', () => {
    expect(check.check(historyAt(...apart, inTheEnd, ...shown(101, 'n2', null))).verdict).toBe('fail');
    expect(check.check(historyAt(...apart, inTheEnd, ...shown(101, 'n2', 'x'))).verdict).toBe('fail');
  });

  test('says nothing without a conflict, or without a look in the end', () => {
    const peace = [...renamed(12, 'n1', 'a'), ...renamed(14, 'n2', 'b')];
    expect(check.check(historyAt(...peace, inTheEnd, ...shown(101, 'n2', 'b'))).verdict).toBe('inconclusive');
    expect(check.check(historyAt(...apart)).verdict).toBe('inconclusive');
  });
});
