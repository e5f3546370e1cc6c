import { expect, test } from 'vitest';
import { type Fact, factsOf } from '../../instruments/effects/facts.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls, names, read, row } from '../../testing/shorthand.ts';
import { graderOf } from '../judge.ts';
import { isGap } from './gap.ts';

const ticket = (id: number) =>
  factsOf(
    [
      {
        service: 'db',
        protocol: 'postgres',
        table: 'tickets',
        key: `(${id})`,
        before: undefined,
        after: JSON.stringify({ id }),
      },
    ],
    names,
  )[0]!;
const inserts = calls('write last', 'write tickets').map((call) => ({
  ...call,
  shape: 'insert into tickets (id) values (?)',
}));
const desk = (newest: unknown) => row('desks', { newest: 4 }, { newest });

test.each<[string, boolean, (id: number) => Fact[]]>([
  ['a pointer in a changed row', true, (id) => [ticket(id), desk(id), read({ id })]],
  ['a pointer in a new row', true, (id) => [ticket(id), added('stubs', { ticket_id: id })]],
  ['a pointer in a list of texts', true, (id) => [ticket(id), desk(['T-04', `T-${String(id).padStart(2, '0')}`])]],
  ['a number from a counter', true, (n) => [row('last', { n: n - 1 }, { n }), ticket(n), desk(n)]],
  ['a wrong pointer in a changed row', false, (id) => [ticket(id), desk(18 - id)]],
  ['a wrong pointer in a new row', false, (id) => [ticket(id), added('stubs', { ticket_id: 18 - id })]],
  ['an amount that is no id', false, (cents) => [added('bills', { cents }), desk(cents)]],
  ['a row more', false, (id) => [...new Set([9, id])].map(ticket)],
])('%s is a gap: %s', (_, is, run) => {
  const [whole, found] = [new Masks().linesOf(run(9)), new Masks().linesOf(run(10))];

  expect(
    isGap(graderOf({ after: 'fault', outcomes: [whole], calls: inserts }).grade(whole, found), whole, found, true),
  ).toBe(is);
});
