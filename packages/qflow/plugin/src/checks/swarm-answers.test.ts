import type { Json } from '@qflow/checkers';
import { type At, end, faultEvent, historyAt, invoke, phase, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { answersProved } from './byzantine/answers-proved.ts';
import { takesNoForgery } from './byzantine/takes-no-forgery.ts';
import { readsOwnWrites } from './documents/reads-own-writes.ts';
import { programsKeepTime } from './flows/programs-keep-time.ts';
import { programsRunTrue } from './flows/programs-run-true.ts';
import { approvalsCounted } from './membership/approvals-counted.ts';
import { keepsSoundBlocks } from './storage/keeps-sound-blocks.ts';

test.each<[string, Json, 'ok' | 'info', string]>([
  ['a b ', 'x1', 'ok', 'pass'],
  ['b c a ', 'x1', 'ok', 'pass'],
  ['a ', 'x1', 'ok', 'fail'],
  ['a b b ', 'x1', 'ok', 'fail'],
  ['a b d ', 'x1', 'ok', 'fail'],
  ['a b ', { refused: 'no' }, 'ok', 'fail'],
  ['a ', null, 'info', 'inconclusive'],
  ['d ', null, 'info', 'fail'],
])('marks "%s" of a flow that was answered %j, %s: %s', (marks, value, outcome, verdict) => {
  const history = historyAt(
    [0, invoke(1, { f: 'launch', key: 'p', value: { leaves: ['b', 'a'], mayLeave: ['c'] } })],
    [1, end(1, outcome, { f: 'launch', key: 'p', value })],
    [2, phase('final-reads')],
    [3, invoke(2, { f: 'read', key: 'log' })],
    [4, end(2, 'ok', { f: 'read', key: 'log', value: marks })],
  );

  expect(programsRunTrue().check(history).verdict).toBe(verdict);
});

test.each<[string, readonly (readonly [seat: number, epoch: number, approvals: number])[], string]>([
  [
    'once a seat',
    [
      [0, 0, 1],
      [1, 0, 2],
      [0, 0, 2],
      [1, 1, 1],
    ],
    'pass',
  ],
  [
    'a seat twice',
    [
      [0, 0, 1],
      [0, 0, 2],
    ],
    'fail',
  ],
  [
    'beyond their epoch',
    [
      [0, 0, 1],
      [1, 1, 2],
    ],
    'fail',
  ],
  [
    'without the first',
    [
      [0, 0, 1],
      [1, 0, 1],
    ],
    'fail',
  ],
])('approvals that are counted %s', (_, answers, verdict) => {
  const lines = answers.flatMap(([seat, epoch, approvals], place): At[] => [
    [10 * place, invoke(1, { f: 'approve', value: seat })],
    [10 * place + 5, end(1, 'ok', { f: 'approve', value: { epoch, approvals } })],
  ]);

  expect(approvalsCounted().check(historyAt(...lines)).verdict).toBe(verdict);
});

test.each([
  ['overloaded', 'pass'],
  ['forged-answer', 'fail'],
])('an operation that ends with "%s": %s', (code, verdict) => {
  const failed = end(1, 'info', { error: 'forged answer of n1: another result', code });
  const history = historyAt([0, invoke(1)], [1, end(1, 'ok')], [2, invoke(1)], [3, failed]);

  expect(answersProved().check(history).verdict).toBe(verdict);
});

test.each([
  [7, 'pass'],
  [10_007, 'fail'],
])('a certificate of view %i, where a Byzantine node made one up for 10,007: %s', (view, verdict) => {
  const claims = { kind: 'finalize', view: 10_007, digest: 'ab' };
  const history = historyAt([0, said('n1', 'lied', { claims })], [1, said('n2', 'certificate', { ...claims, view })]);

  expect(takesNoForgery().check(history).verdict).toBe(verdict);
});

const asked = (process: number, f: string, key: string, value: Json, answer: Json, node = 'n1'): At[] => [
  [process, invoke(process, { f, key, value, node })],
  [process, end(process, 'ok', { f, key, value: answer, node })],
];

test.each([
  ['a b c ', 'pass'],
  ['b a c ', 'pass'],
  ['a c ', 'pass'],
  ['a c b ', 'fail'],
])('marks "%s" of a flow whose branch b has to end before c: %s', (marks, verdict) => {
  const program = { leaves: ['c', 'a'], mayLeave: ['b'], stages: [['a', 'b'], ['c']] };
  const history = historyAt(
    ...asked(1, 'launch', 'p', program, 'x1'),
    [2, phase('final-reads')],
    ...asked(3, 'read', 'log', null, marks),
  );

  expect(programsRunTrue().check(history).verdict).toBe(verdict);
});

test.each([
  [900, 'fail'],
  [1_000, 'pass'],
  [7_600, 'pass'],
  [7_700, 'fail'],
])('a flow that waits for 1 to 2 s, in a cluster that is well after 5 s, ends at %i ms: %s', (atMs, verdict) => {
  const later: At[] = [
    [5_000, phase('final-reads')],
    [atMs, said('n1', 'execution-ended', { execution: 'x1' })],
  ];
  const history = historyAt(
    ...asked(0, 'launch', 'p', { takes: { leastMs: 1_000, mostMs: 2_000 } }, 'x1'),
    ...later.sort(([one], [other]) => one - other),
  );

  expect(programsKeepTime({ spareMs: 500 }).check(history).verdict).toBe(verdict);
});

test.each([
  { second: 'jumped during the wait', verdict: 'pass' },
  { second: 'is the first one again', node: 'n1', verdict: 'fail' },
  { second: 'jumped back', byMs: -60_000, verdict: 'fail' },
  { second: 'jumped before the launch', agoMs: 450, verdict: 'fail' },
  { second: 'restarted after the end', atMs: 950, verdict: 'fail' },
])(
  'a wait ends early after two of four nodes restart with a moved calendar, and the second $second: $verdict',
  ({ node = 'n2', byMs = 60_000, agoMs = 100, atMs = 500, verdict }) => {
    const all: At[] = [
      ...['n1', 'n2', 'n3', 'n4'].map((name): At => [0, said(name, 'started')]),
      ...asked(100, 'launch', 'p', { takes: { leastMs: 1_000, mostMs: 2_000 } }, 'x1'),
      [400, said('n1', 'calendar-jumped', { byMs: 60_000, agoMs: 100 })],
      [atMs, said(node, 'calendar-jumped', { byMs, agoMs })],
      [900, said('n1', 'execution-ended', { execution: 'x1' })],
    ];
    const history = historyAt(...all.sort(([one], [other]) => one - other));

    expect(programsKeepTime({ spareMs: 500 }).check(history).verdict).toBe(verdict);
  },
);

test.each<[string, readonly At[], Json, string, string]>([
  ['shows its own entry', [], ['e1'], 'n1', 'pass'],
  ['lacks its own entry', [], [], 'n1', 'fail'],
  ['lacks the entry of another', [], [], 'n2', 'inconclusive'],
  ['lost it with its disk', [[2, faultEvent('disks.wipe', 'invoked', { node: 'n1' })]], [], 'n1', 'inconclusive'],
  ['lacks what it took away', asked(2, 'remove', 'd', 'e1', 'e1'), [], 'n1', 'pass'],
  ['shows what it took away', asked(2, 'remove', 'd', 'e1', 'e1'), ['e1'], 'n1', 'fail'],
])('a node %s', (_, between, entries, node, verdict) => {
  const history = historyAt(
    ...asked(1, 'add', 'd', 'e1', 'e1'),
    ...between,
    ...asked(3, 'entries', 'd', null, entries, node),
  );

  expect(readsOwnWrites().check(history).verdict).toBe(verdict);
});

const started: At = [2, said('n1', 'started')];
const damaged: At = [2, said('n1', 'block-damaged', { cid: 'c' })];
const wiped: At = [2, faultEvent('disks.wipe', 'invoked', { node: 'n2' })];

test.each<[string, readonly At[], Json, string]>([
  ['is given', [], 'right', 'pass'],
  ['is denied', [], null, 'fail'],
  ['is denied after a disk was lost', [wiped], null, 'inconclusive'],
  ['is called damaged', [started, damaged], 'right', 'fail'],
  ['is called damaged by a node that died while it wrote', [started, started, damaged], 'right', 'pass'],
])('an acknowledged block %s', (_, between, read, verdict) => {
  const history = historyAt(...asked(1, 'keep', 'b', null, 'c'), ...between, ...asked(3, 'fetch', 'b', null, read));

  expect(keepsSoundBlocks().check(history).verdict).toBe(verdict);
});

const copies = (at: readonly string[], of: number): At => [2, said('n1', 'copies', { key: 'b', at, of })];

test.each<[string, readonly At[], object]>([
  ['two of four disks', [copies(['n1', 'n2'], 4)], { verdict: 'pass' }],
  ['one of four', [copies(['n1'], 4)], { verdict: 'fail', reason: 'b was acknowledged while it lay at n1 alone' }],
  ['none', [copies([], 1)], { verdict: 'fail', reason: 'b was acknowledged while it lay at no node alone' }],
  ['one of three', [copies(['n1'], 3)], { verdict: 'pass' }],
  ['two of six', [copies(['n1', 'n2'], 6)], { verdict: 'pass' }],
  ['two of seven', [copies(['n1', 'n2'], 7)], { verdict: 'fail' }],
  ['one of four, after a disk was lost', [wiped, copies(['n1'], 4)], { verdict: 'inconclusive' }],
  ['one of four, before a disk is lost', [copies(['n1'], 4), wiped], { verdict: 'fail' }],
])('a block that is acknowledged while it lies on %s', (_, between, verdict) => {
  const history = historyAt(...asked(1, 'keep', 'b', null, 'c'), ...between, ...asked(3, 'fetch', 'b', null, 'right'));

  expect(keepsSoundBlocks().check(history)).toMatchObject(verdict);
});
