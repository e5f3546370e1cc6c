import { expect, test } from 'vitest';
import { rowOf } from '../testing/exchanges.ts';
import { overHttp } from './model/invocation.ts';
import { type Seen, sessionsIn } from './sessions.ts';

const TOKEN = 'k3v9xqzt7wbn2hfr8cmd';
const NEXT_WEEK = new Date(Date.now() + 7 * 86_400_000).toISOString();

const adding = (row: object, key = '1'): Seen => ({ changes: [rowOf('visitors', undefined, row, key)] });
const sending = (headers: Record<string, string>): Seen => ({
  changes: [],
  invocation: overHttp({ method: 'GET', url: '/', headers, body: Buffer.alloc(0) }),
});
const login = adding({ token: TOKEN, until: NEXT_WEEK });

test.each<[string, readonly Seen[], boolean]>([
  ['its token is set as a cookie', [{ ...login, cookies: `sid=${TOKEN}.signature; Path=/` }], true],
  ['a later request sends its token in a header', [login, sending({ authorization: `Bearer ${TOKEN}` })], true],
  ['nobody sends its token', [login, sending({ accept: 'text/html' })], false],
  ['its token is only part of an address', [login, sending({ referer: `/vouchers/${TOKEN}` })], false],
  ['it never expires', [{ ...adding({ token: TOKEN }), cookies: `sid=${TOKEN}` }], false],
  ['a header names its key', [adding({ id: TOKEN, until: NEXT_WEEK }, TOKEN), sending({ 'x-tenant': TOKEN })], false],
  [
    'its own request has brought the value along',
    [{ ...sending({ 'x-request': TOKEN }), changes: login.changes }],
    false,
  ],
])('a table holds sessions, or not, where %s', (_, exchanges, holds) => {
  expect(sessionsIn(exchanges)).toEqual(holds ? ['visitors'] : []);
});
