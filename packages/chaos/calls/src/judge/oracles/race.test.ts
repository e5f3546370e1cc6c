import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, read, row } from '../../testing/shorthand.ts';
import { judge } from '../judge.ts';
import type { Expected } from '../record.ts';

const stock = (left: number, shown = left): Fact[] => [row('items', { left: 2 }, { left }), read({ left: shown })];
const ending = (facts: readonly Fact[], ...statuses: (number | undefined)[]) => ({
  name: 'A, then B',
  order: statuses.flatMap((status, index) => (status === undefined ? [] : index)),
  responses: [],
  lines: new Masks().linesOf(facts),
  replies: statuses.map((status) =>
    status === undefined
      ? undefined
      : ({ ...httpStatus(status), outcome: status < 300 ? 'accepted' : 'unknown' } as const),
  ),
});
const expecting = (endings: Expected['endings'], kind: 'write' | 'delete' = 'write'): Expected => ({
  requests: [kind, kind],
  endings: [...endings, ending(stock(1), 200), ending(stock(1), undefined, 200), ending(stock(2))],
  contested: 'items',
});
const both = expecting([ending(stock(0), 200, 200)]);
const one = expecting([ending(stock(1), 200, 409), ending(stock(1), 409, 200)]);
const mail = added('POST /mails');

test.each([
  ['a serial order', both, ending(stock(0), 200, 200), []],
  ['one request alone, with the other refused', both, ending(stock(1), 409, 200), []],
  ['a note in a table of its own', both, ending([...stock(0), added('conflicts')], 200, 200), ['minor-difference']],
  ['a lost update', both, ending(stock(1), 200, 200), ['no-serial-order']],
  ['a stale cache', both, ending(stock(0, 1), 200, 200), ['stale-read']],
  ['a 5xx with sound state', both, ending(stock(1), 500, 200), ['error-in-race']],
  ['two winners with the state of one', one, ending(stock(1), 200, 200), ['both-accepted']],
  ['a refused request that has taken effect', one, ending(stock(0), 409, 200), ['no-serial-order']],
  [
    'a row that outlives its parent',
    expecting([ending(stock(0), 200, 200), ending([added('watchers')], 200)]),
    ending([...stock(0), added('watchers')], 200, 200),
    ['no-serial-order'],
  ],
  ['two deletions', expecting([ending(stock(1), 200, 404)], 'delete'), ending(stock(1), 200, 200), []],
  [
    'a second mail',
    expecting([ending([...stock(0), mail], 200, 200)]),
    ending([...stock(0), mail, mail], 200, 200),
    ['repeated-message'],
  ],
])('%s', (_, expected, race, rules) => {
  const ofState = judge({ of: 'race', race, expected, roles: { messages: ['POST /mails'] } });
  const ofResponses = judge({ of: 'responses', replies: race.replies, expected });

  expect([...ofState, ...ofResponses].map(({ rule }) => rule)).toEqual(rules);
});
