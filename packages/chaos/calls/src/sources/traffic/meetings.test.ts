import { expect, test } from 'vitest';
import { Traffic } from './endpoints.ts';
import { meetingsIn } from './meetings.ts';
import type { Exchange } from './tape.ts';

/** `POST /a 200 +teams:1 ~users:2 -tags:3 ?posts`: the rows that a request adds, changes and removes, and a table that it reads. */
const trafficOf = (...lines: readonly string[]) =>
  new Traffic(
    lines.map((line, place): Exchange => {
      const [method = '', url = '', status, ...words] = line.split(' ');
      const changes = words
        .filter((word) => !word.startsWith('?'))
        .map((word) => {
          const [table = '', id, team_id] = word.slice(1).split(':');
          const row = JSON.stringify({ id, team_id });
          return {
            service: 'db',
            protocol: 'postgres' as const,
            table,
            key: `(${id})`,
            before: word[0] === '+' ? undefined : row,
            after: word[0] === '-' ? undefined : row,
          };
        });
      return {
        place,
        changes,
        endpoint: `${method} ${url}`,
        request: { method, url, headers: {}, body: Buffer.from(line) },
        response: { status: Number(status), location: '', reportsError: false },
        isRead: method === 'GET',
        touches: words.map((word) => word.slice(1).split(':')[0]!),
        writes: changes.map(({ table }) => table),
        before: place,
        tookMs: 1,
        isAtRest: true,
        commits: 1,
        sent: [],
        hasChangedFiles: false,
        hasJobs: false,
      };
    }),
  );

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
    meetingsIn(trafficOf(...lines), [])
      .flat()
      .map(({ first, second, why }) => `${first.place} ${second.place} ${why}`),
  ).toEqual(pairs);
});

test('a POST that only queries is a read, and one without any call stays an endpoint', () => {
  const { endpoints, queries } = trafficOf('POST /search 200 ?teams', 'POST /notes 200');

  expect(queries).toEqual(['POST /search']);
  expect(endpoints).toMatchObject([{ name: 'POST /notes', sample: undefined }]);
});

test('requests to one path that share no table are two endpoints', () => {
  const { endpoints } = trafficOf(
    'POST /rpc 200 +teams:1',
    'POST /rpc 200 +notes:1',
    'POST /rpc 200 +teams:2 +users:1',
  );

  expect(endpoints.map(({ name, sample }) => [name, sample?.place])).toEqual([
    ['POST /rpc [teams]', 2],
    ['POST /rpc [notes]', 1],
  ]);
});

test('a statement that every request makes, and that changes nothing, turns no query into a write', () => {
  const { tape } = trafficOf('POST /get 200 ?teams', 'POST /add 200 +teams:1');

  expect(new Traffic(tape.map((one) => ({ ...one, writes: ['versions', ...one.writes] }))).queries).toEqual([
    'POST /get',
  ]);
});

test('the refusal of a POST that only queries races nothing', () => {
  const traffic = trafficOf('POST /users 201 +users:1', 'POST /login 200 ?users', 'POST /login 401 ?users');

  expect([traffic.queries, meetingsIn(traffic, [])]).toEqual([['POST /login'], []]);
});
