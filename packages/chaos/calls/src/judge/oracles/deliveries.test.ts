import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls, row } from '../../testing/shorthand.ts';
import { judge } from '../judge.ts';

const paid = row('orders', { state: 'open' }, { state: 'paid' });

test.each([
  ['skips its work, and logs the event', { event: 'evt' }, ['write rows'], 'minor-difference'],
  ['does all its work again', { event: 'evt' }, ['write rows', 'write orders'], 'redelivery'],
  ['skips its work, but adds an amount', { event: 'evt', n: 60 }, ['write rows'], 'redelivery'],
])('a second delivery that %s', (_, fields, again, rule) => {
  const entry = added('rows', fields);
  const once = new Masks().linesOf([paid, entry]);
  const violations = judge({
    of: 'redelivery',
    expected: once,
    before: once,
    others: once,
    found: new Masks().linesOf([paid, entry, entry]),
    calls: calls('write rows', 'write orders'),
    trace: calls(...again),
    reply: { ...httpStatus(200), outcome: 'accepted' },
    endpoint: 'POST /events',
    isDeclared: true,
  });

  expect(violations).toMatchObject([{ rule }]);
});
