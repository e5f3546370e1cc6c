import type { FixChange, Frame } from '@qflow/core';
import { expect, test } from 'vitest';
import { sqlCalls } from '../testing/sql-calls.ts';
import { contains, spanOf } from './places.ts';
import { codeOf, sentenceOfFix } from './wording.ts';

const at = (line: number, name = 'spend', file = 'cards.py') => ({ file, line, function: name });
const lock: FixChange = { kind: 'lock', table: 'cards', library: 'sql', code: 'FOR UPDATE', ...at(21) };

test('the locks of two requests on one table are one sentence', () => {
  expect(sentenceOfFix({ changes: [lock, { ...lock, ...at(8, 'refund', 'refunds.py') }] })).toBe(
    'Lock the row of cards at cards.py:21 and at refunds.py:8, using FOR UPDATE.',
  );
});

test('a transaction names its lines and the commits in its way, and a fix its new error', () => {
  const change = { ...lock, kind: 'serializable', code: 'X', until: at(30), commits: [at(25)] } as const;

  expect(sentenceOfFix({ changes: [{ ...change, commits: [at(25)] }], newErrors: ['serialization'] })).toBe(
    'Put the calls from cards.py:21 to line 30 into one serializable transaction, using X. Remove the commit at cards.py:25. ' +
      'The loser of the race then gets a serialization failure, so the code has to repeat its transaction.',
  );
});

test('the lock of a join leaves the other tables out', () => {
  const [read] = sqlCalls('select * from cards left join shops on true');
  const code = codeOf({ kind: 'lock', library: 'knex', table: 'cards' }, { ...read!, touches: ['cards', 'shops'] });

  expect(code).toBe(".forUpdate('cards') (on MySQL: .forUpdate())");
});

test.each([
  ['owner_id', 'ALTER TABLE cards ADD UNIQUE (shop, owner_id)'],
  ['ownerId', 'a UNIQUE constraint'],
])('an index on %s is spelled out only if no name needs quotes', (column, code) => {
  const index = { kind: 'unique-index', library: 'sql', table: 'cards' } as const;

  expect(codeOf({ ...index, columns: ['shop', column] }, sqlCalls('select')[0]!)).toBe(code);
});

test('two functions without a name are one only if they have the same callers', () => {
  const [one, other, caller] = [10, 20, 5].map((line) => ({ file: 'app.js', line })) as [Frame, Frame, Frame];
  const helpers = [at(3, 'find', 'db.js'), at(9, 'add', 'db.js')] as const;

  expect(spanOf([helpers[0], one, caller], [helpers[1], other, caller])).toEqual([one, other]);
  expect(spanOf([helpers[0], one], [helpers[1], other, at(1, 'job', 'jobs.js')])).toEqual(helpers);
});

test('a transaction stands in the innermost function that leads to both its calls', () => {
  const helper = at(3, 'query', 'db.py');

  expect(spanOf([helper, at(9, 'load'), at(21), at(2, 'route')], [helper, at(30), at(2, 'route')])).toEqual([
    at(21),
    at(30),
  ]);
});

test('of two transactions in one function, the wider contains the other', () => {
  const lines = (from: number, until: number): FixChange => ({
    ...lock,
    kind: 'transaction',
    ...at(from),
    until: at(until),
  });

  expect([contains(lines(42, 47), lines(46, 47)), contains(lines(46, 47), lines(42, 47))]).toEqual([true, false]);
});

test.each([
  ['sqlalchemy', 'card = session.get(Card, id)', 'with_for_update=True'],
  ['sqlalchemy', 'return self.cards', 'a query of your own with with_for_update(), ahead of that line'],
  ['sqlalchemy', 'session.commit()', 'a query of your own with with_for_update(), ahead of that line'],
  ['typeorm', "await cards.createQueryBuilder('card').getOne()", ".setLock('pessimistic_write')"],
] as const)('the lock of %s fits the line "%s"', (library, source, code) => {
  expect(codeOf({ kind: 'lock', library, table: 'cards' }, sqlCalls('select * from cards')[0]!, source)).toBe(code);
});
