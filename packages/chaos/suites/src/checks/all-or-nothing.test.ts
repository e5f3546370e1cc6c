import { FINAL_READS, type Json } from '@qflow/checkers';
import { type At, end, historyAt, invoke, phase } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { allOrNothing } from './all-or-nothing.ts';

const check = allOrNothing();

/** A transaction that appends "1" to x and "2" to y. */
const both = (type: 'ok' | 'fail' | 'info'): At[] => {
  const value: Json = [
    ['append', 'x', '1'],
    ['append', 'y', '2'],
  ];
  return [
    [0, invoke(1, { f: 'txn', value })],
    [1, end(1, type, { f: 'txn', value })],
  ];
};
const finalRead = (x: readonly string[], y: readonly string[]): At[] => [
  [2, phase(FINAL_READS)],
  [
    3,
    invoke(2, {
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['r', 'y', null],
      ],
    }),
  ],
  [
    4,
    end(2, 'ok', {
      f: 'txn',
      value: [
        ['r', 'x', [...x]],
        ['r', 'y', [...y]],
      ],
    }),
  ],
];
const other: At[] = [
  [
    1.1,
    invoke(3, {
      f: 'txn',
      value: [
        ['append', 'x', '3'],
        ['append', 'y', '4'],
      ],
    }),
  ],
  [
    1.2,
    end(3, 'ok', {
      f: 'txn',
      value: [
        ['append', 'x', '3'],
        ['append', 'y', '4'],
      ],
    }),
  ],
];

test.each<['ok' | 'fail' | 'info', string[], string[]]>([
  ['ok', ['1', '3'], ['2', '4']],
  ['fail', ['3'], ['4']],
  ['info', ['3'], ['4']],
  ['info', ['3', '1'], ['4', '2']],
])('passes when one that ended in %s left %j and %j', (type, x, y) => {
  expect(check.check(historyAt(...both(type), ...other, ...finalRead(x, y)))).toMatchObject({ verdict: 'pass' });
});

test.each<['ok' | 'fail' | 'info', string[], string[], string]>([
  ['ok', ['1'], [], 'a transaction took effect in part: 1 of 2 appends are there in the end'],
  ['info', [], ['2'], 'a transaction took effect in part: 1 of 2 appends are there in the end'],
  ['ok', [], [], 'a transaction was acknowledged, and is lost: 0 of 2 appends are there in the end'],
  ['fail', ['1'], ['2'], 'a transaction took effect that was said not to: 2 of 2 appends are there in the end'],
])('fails when one that ended in %s left %j and %j', (type, x, y, reason) => {
  expect(check.check(historyAt(...both(type), ...finalRead(x, y)))).toMatchObject({ verdict: 'fail', reason });
});

test('shows nothing without a final read, and none where nothing was appended in several places', () => {
  expect(check.check(historyAt(...both('ok')))).toMatchObject({ verdict: 'inconclusive' });
  expect(check.check(historyAt(...finalRead([], [])))).toMatchObject({ verdict: 'inconclusive' });
});
