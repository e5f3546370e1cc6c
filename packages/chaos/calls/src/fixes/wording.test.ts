import type { FixChange } from '@qflow/core';
import { expect, test } from 'vitest';
import { joined } from './fix.ts';
import { sentenceOfFix } from './wording.ts';

const at = (line: number, name = 'spend', file = 'cards.py') => ({ file, line, function: name });
const lock: FixChange = { kind: 'lock', table: 'cards', library: 'sql', code: 'X', ...at(21) };
const transaction: FixChange = { ...lock, kind: 'transaction', until: at(30), commits: [at(25)] };

test.each<[string, FixChange[], string]>([
  [
    'the locks of two requests on one table are one sentence',
    [lock, { ...lock, ...at(8, 'refund', 'refunds.py') }],
    'Lock the row of cards at cards.py:21 and refunds.py:8, using X.',
  ],
  [
    'a query of its own names the shared read',
    [
      {
        ...lock,
        form: 'own query',
        call: 'select * from cards where cards.id = ?::uuid limit ?',
        sentAt: at(3, 'find', 'db.py'),
      },
    ],
    'Lock the row of cards just before cards.py:21, using X. Take the condition from the read at db.py:3, which other code runs too (id = ?).',
  ],
  [
    'a transaction names the commits in its way',
    [transaction],
    'Put the calls from cards.py:21 to line 30 into one transaction, using X. Remove the commit at cards.py:25.',
  ],
  [
    'a commit of a mapper becomes a flush, and only for this caller',
    [{ ...transaction, form: 'flush', shared: [at(25)] }],
    'Put the calls from cards.py:21 to line 30 into one transaction, on one session that commits only at the end. ' +
      'Replace the commit at cards.py:25 by X. Other code runs cards.py:25 too, so make the change there depend on a parameter.',
  ],
  [
    'an open transaction gets its level, and no second one inside',
    [{ ...transaction, kind: 'serializable', isOpen: true }],
    'Make the transaction of the calls from cards.py:21 to line 30 serializable where it begins, as in X.',
  ],
])('%s', (_, changes, sentence) => {
  expect(sentenceOfFix({ changes })).toBe(sentence);
});

test('of two transactions in one function, a fix keeps the wider', () => {
  const fixes = [transaction, { ...transaction, line: 28 }].map((one) => ({ changes: [one] }));

  expect(joined(fixes)).toEqual({ changes: [transaction] });
});
