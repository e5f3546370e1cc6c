import { expect, test } from 'vitest';
import { exchangesOf } from '../testing/exchanges.ts';
import { Traffic } from './endpoints.ts';
import { requestPairsIn } from './request-pairs.ts';

const trafficOf = (...lines: readonly string[]) => new Traffic(exchangesOf(...lines), () => false);

test.each([
  [
    'a child, and a deletion that only marks its parent',
    ['POST /a 200 ?teams +members:5:1', 'DELETE /b 200 ~teams:1'],
    ['0 1 parent and child'],
  ],
  ['two changes of one row', ['PUT /a 200 ~teams:1', 'PUT /b 200 ~teams:1'], ['0 1 same row']],
  ['changes of two rows', ['PUT /a 200 ~teams:1', 'PUT /b 200 ~teams:2'], []],
  ['a change of a row that the first request makes', ['POST /a 200 +teams:1', 'PUT /b 200 ~teams:1'], []],
  [
    'a child, and the removal of its parent',
    ['POST /a 200 ?teams +members:5:1', 'DELETE /b 200 -teams:1'],
    ['0 1 parent and child'],
  ],
  ['a child, and the removal of another parent', ['POST /a 200 ?teams +members:2:1', 'DELETE /b 200 -teams:2'], []],
  [
    'a row that every read changes too',
    ['GET /c 200 ~tokens:1', 'PUT /a 200 ~tokens:1 ~teams:1', 'PUT /b 200 ~tokens:1 ~teams:2'],
    [],
  ],
  [
    'a refusal after two writes to its table',
    ['POST /a 200 +seats:1', 'POST /a 200 +seats:2', 'POST /b 200 +notes:1', 'POST /a 409 ?seats'],
    ['1 3 refusal', '0 3 refusal'],
  ],
])('the pairs of %s', (_, lines, pairs) => {
  expect(
    requestPairsIn(trafficOf(...lines), [])
      .flat()
      .map(({ first, second, why }) => `${first.place} ${second.place} ${why}`),
  ).toEqual(pairs);
});

test.each([
  ['classes', undefined],
  ['class_sessions', true],
])('two writes meet in a row of %s', (table, isInRecords) => {
  const traffic = trafficOf(`POST /a 200 +notes:1 ~${table}:1`, `POST /b 200 +tags:1 ~${table}:1`);

  expect(
    requestPairsIn(traffic, [])
      .flat()
      .map((one) => [one.why, one.isInRecords]),
  ).toEqual([['same row', isInRecords]]);
});

test('a POST that only queries is a read, and one without any call stays an endpoint', () => {
  const { endpoints, queries } = trafficOf('POST /search 200 ?teams', 'POST /notes 200');

  expect(queries).toEqual(['POST /search']);
  expect(endpoints).toMatchObject([{ name: 'POST /notes', writes: [] }]);
});

test('a statement that every request makes, and that changes nothing, turns no query into a write', () => {
  const { exchanges } = trafficOf('POST /get 200 ?teams', 'POST /add 200 +teams:1');

  expect(
    new Traffic(
      exchanges.map((one) => ({ ...one, writes: ['versions', ...one.writes] })),
      () => false,
    ).queries,
  ).toEqual(['POST /get']);
});

test('the refusal of a POST that only queries races nothing', () => {
  const traffic = trafficOf('POST /users 201 +users:1', 'POST /login 200 ?users', 'POST /login 401 ?users');

  expect([traffic.queries, requestPairsIn(traffic, [])]).toEqual([['POST /login'], []]);
});
