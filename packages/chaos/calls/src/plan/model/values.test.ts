import { expect, test } from 'vitest';
import { overHttp } from './invocation.ts';
import { valuesIn, withValues } from './values.ts';

const request = (body: string, headers: object = {}, url = '/') => ({
  route: undefined,
  invocation: overHttp({ method: 'POST', url, headers: { ...headers }, body: Buffer.from(body) }),
});

const FORM = { 'content-type': 'application/x-www-form-urlencoded' };
const MULTIPART = { 'content-type': 'multipart/form-data; boundary=b' };
const part = (text: string): string => `--b\r\nContent-Disposition: form-data; name="card"\r\n\r\n${text}\r\n--b--\r\n`;
const global = (text: string): string => JSON.stringify({ id: Buffer.from(`Card:${text}`).toString('base64') });

test.each([
  ['JSON', {}, '{"a":[{"card":7}],"b":"7","c":true}', '{"a":[{"card":123}],"b":"123","c":true}'],
  ['a form', FORM, 'card=7&why=l%C3%B6st', 'card=123&why=l%C3%B6st'],
  ['a multipart form', MULTIPART, part('7'), part('123')],
  ["Relay's id", {}, global('7'), global('123')],
])('a value is replaced in %s', (_, headers, old, now) => {
  const { invocation } = withValues(request(old, headers), ({ text }) => (text === '7' ? '123' : undefined));

  expect([String(invocation.body), invocation.headers['content-length']]).toEqual([now, String(now.length)]);
});

test('a request without a new value keeps its bytes, which a signature may cover', () => {
  const one = request('{ "big": 12345678901234567890 }', { cookie: 'a=b; c=d' }, '/a%20b?x=%7e');

  expect(withValues(one, () => undefined).invocation).toMatchObject(one.invocation);
});

test('the address and the login have values, and the headers of the transport have none', () => {
  const headers = { authorization: 'Bearer t', cookie: 'a=b; c=d', accept: '*/*', 'x-qflow-token': 'secret' };

  expect(valuesIn(request('', headers, '/cards/7?q=1')).map(({ text }) => text)).toEqual([
    'cards',
    '7',
    '1',
    't',
    'b',
    'd',
  ]);
});

test('a cell that no header can hold leaves the header alone', () => {
  expect(withValues(request('', { 'x-key': 'k' }), () => 'a\nb').invocation.headers['x-key']).toBe('k');
});
