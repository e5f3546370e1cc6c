import { expect, test } from 'vitest';
import { rowOf } from '../../testing/exchanges.ts';
import { EndpointNames, isQuery } from './endpoint-names.ts';

function requestOf(line: string, body: object | string = '') {
  const [method = '', url = ''] = line.split(' ');
  return { method, url, headers: {}, body: Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)) };
}

const names = new EndpointNames();
names.learn(
  Object.entries({ teams: 'core', audit_log: 'archive', tags: 'members' }).map(([table, name]) => ({
    service: 'db',
    protocol: 'postgres',
    table,
    key: '1',
    before: undefined,
    after: JSON.stringify({ name }),
  })),
);

test.each([
  ['POST /api/v1/orders/17/pay?x=1', '', 'POST /api/v1/orders/*/pay'],
  ['PUT /api/2.0/oauth2/7d444840-9dc0-11d1-b245-5ffdce74fad2.json', '', 'PUT /api/2.0/oauth2/*.json'],
  ['POST /teams/core/members/archive', '', 'POST /teams/*/members/archive'],
  ['POST /teams/7/core/', '', 'POST /teams/*/core/'],
  ['DELETE /teams/core', '', 'DELETE /teams/*'],
  ['POST /posts/3', 'title=a&_method=delete', 'POST /posts/* DELETE'],
  ['POST /rpc', { jsonrpc: '2.0', method: 'task.close' }, 'POST /rpc task.close'],
  ['POST /payments', { method: 'card' }, 'POST /payments'],
  [
    'POST /graphql',
    { query: 'mutation Buy($a: In = {n: 1}) { made: createOrder(a: $a) { id } }' },
    'POST /graphql createOrder',
  ],
])('%s %j is %s', (line, body, name) => {
  const named = names.of(requestOf(line, body), ['teams', 'audit_log']);

  expect(named()).toBe(name);
});

test.each([
  ['POST /api?action=spend&id=7', '', 'POST /api spend'],
  ['POST /api', 'id=7&action=spend', 'POST /api spend'],
  ['POST /api', 'action=buy+some+milk', 'POST /api'],
  ['POST /account?/login', '', 'POST /account login'],
  ['POST /cards/101:spend', '', 'POST /cards/*:spend'],
  ['POST /cards:batchCreate', '', 'POST /cards:batchCreate'],
  ['POST /blog/red-river/7/like', '', 'POST /blog/*/*/like'],
  ['POST /auth/sign-up', '', 'POST /auth/sign-up'],
  ['POST /red-river', '', 'POST /*'],
  ['POST /posts/admin', '', 'POST /posts/*'],
  ['POST /api/admin/purge', '', 'POST /api/admin/purge'],
  ['POST /reset/madeupqWzrT', '', 'POST /reset/*'],
  ['POST /rpc/getUserByID', '', 'POST /rpc/getUserByID'],
])('%s %j is %s among stored slugs', (line, body, name) => {
  const own = new EndpointNames();
  own.learnSeeds([rowOf('templates', undefined, { slug: 'sign-up' })]);
  own.learn(['red-river', 'admin'].map((slug) => rowOf('posts', undefined, { slug })));
  const named = own.of(requestOf(line, body), ['replies']);

  expect(named()).toBe(name);
});

test('a later request that looks a parent up names an earlier one that does not', () => {
  const nested = names.of(requestOf('POST /groups/core/notes'), ['notes']);
  names.of(requestOf('GET /groups/core'), ['teams']);

  expect(nested()).toBe('POST /groups/*/notes');
});

test.each([
  [{ query: '{ mutation { id } }' }, true],
  [{ query: 'query A { a } mutation B { b }', operationName: 'A' }, true],
  [{ query: 'query A { a } mutation B { b }', operationName: 'B' }, false],
  [{ query: 'red shoes' }, false],
])('the POST of %j says that it only reads: %s', (body, expected) => {
  expect(isQuery(requestOf('POST /graphql', body))).toBe(expected);
});
