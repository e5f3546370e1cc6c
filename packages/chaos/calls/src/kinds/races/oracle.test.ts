import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Grader } from '../../instruments/effects/grader.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls, read, row } from '../../testing/shorthand.ts';
import type { Expected } from './endings.ts';
import { judgeStatuses } from './errors.ts';
import { holdsIn, rankOfHold } from './holds.ts';
import { judgeState } from './oracle.ts';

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
  graderFor: (grounds) => new Grader(grounds),
  endings: [...endings, ending(stock(1), 200), ending(stock(1), undefined, 200), ending(stock(2))],
  contested: 'items',
  isOfUnpausedJob: () => false,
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
  expect([...judgeState(race, expected), ...judgeStatuses(race, expected)].map(({ rule }) => rule)).toEqual(rules);
});

test('a transaction is held after the last read and the first write of a contested table', () => {
  const all = calls(
    'begin',
    'read users',
    'read cards',
    'read cards',
    'write cards',
    'write cards',
    'write notes',
    'commit',
  );

  expect(all.map((point) => rankOfHold(point, all, new Set(['cards'])))).toEqual([null, 2, null, 0, 1, null, null, 1]);
});

test('an update that finds no row is always held before the insert that follows it', () => {
  const [update, insert] = calls('write views', 'write views');
  const own = [
    { ...update!, shape: 'update views set n = n + ?', isEmpty: true, isDurable: false },
    { ...insert!, shape: 'insert into views values (?)' },
  ];

  const holds = holdsIn({ names: ['view', 'view'], first: 'view', held: [0], calls: [own, own] });

  expect(holds.filter(({ isDecisive }) => isDecisive).map(({ point }) => point)).toEqual([own[0]]);
});
