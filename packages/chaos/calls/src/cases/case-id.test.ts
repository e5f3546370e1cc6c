import { expect, test } from 'vitest';
import { calls } from '../testing/shorthand.ts';
import { charge, simulate } from '../testing/simulate.ts';
import { identitiesOf, nameOfCall } from './case-id.ts';

// Users store such ids. A failure here is a broken promise, and no reason to renew the values.

const idsOf = (...shapes: string[]) =>
  identitiesOf(calls(...shapes).map((point) => ({ call: nameOfCall(point), fault: 'with another spend' }))).map(
    ({ id }) => id,
  );

test('the case of the example keeps its id', () => {
  expect(idsOf('select cents from cards where id = ?')).toEqual(['b5ae0d75']);
});

test('long, similar and repeated statements keep their ids', () => {
  const columns = 'cards.id, cards.cents, cards.owner, cards.note';
  const long = `update cards set ${'cents = ?, '.repeat(10)}`;

  expect(
    idsOf(
      `select ${columns} from cards`,
      `insert into cards (${columns}) values (?)`,
      `${long}a`,
      `${long}b`,
      'begin',
      'begin',
    ).join(' '),
  ).toMatchInlineSnapshot(`"aa3a473b 11f0bac4 403bc570 2285933f 59a61ea9 c090e49c"`);
});

test.each([
  [
    'races',
    [
      '458568fe with another spend: server → db: update cards',
      'cc75e6ab with its duplicate: server → db: update cards',
      '1c807a63 with its read: server → db: update cards',
      '50a72cd5 with spend: (its read) server → db: select cards',
    ],
  ],
  [
    'calls',
    [
      'af295a79 error: server → db: update cards',
      '68e6f35c cut: server → db: update cards',
      '32ecd979 lost: server → db: update cards',
      '0813acfc killed: server → db: update cards',
      '4531ebfb 21 errors: server → db: update cards',
      '52c5e142 21 cuts: server → db: update cards',
      '1d3cadae error: (its read) server → db: select cards',
      '72ed6f8c cut: (its read) server → db: select cards',
      '8547f55a 21 errors: (its read) server → db: select cards',
      '4fc7bba6 21 cuts: (its read) server → db: select cards',
      '3dfebadf none: the request, sent twice',
      '0c10f75e cut: all idle connections',
    ],
  ],
  ['start', ['da5a4495 killed: before → db: insert plans']],
] as const)('every kind of case in %s keeps its name and its id', async (suite, released) => {
  const { cases } = await simulate(suite, {
    spend: async (request) => void (await charge(request)),
    migrate: (db) => db.insert('plans', { id: 1 }),
  });

  expect(cases.map(({ id, name }) => `${id} ${name}`)).toEqual(expect.arrayContaining([...released]));
});
