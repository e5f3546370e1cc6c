import { expect, test } from 'vitest';
import { httpSystem } from '../description/target.ts';
import { requestFor, requestTemplate } from './request-template.ts';

const made = (text: string, filling: Parameters<typeof requestFor>[1]) =>
  requestFor(requestTemplate(text, ''), filling);

test('fills in path, query and body, each so that it stays what it is', () => {
  expect(made('GET /items/{key}?old={value}', { key: 'a/b', value: 'c&d' })).toEqual({
    method: 'GET',
    path: '/items/a%2Fb?old=c%26d',
  });
  expect(made('PUT /{key} {value}', { key: 'k', value: 'say "hi"' }).body).toEqual({
    type: 'text/plain',
    text: 'say "hi"',
  });
  expect(made('PUT /{key} {"v": {value}, "is": "{value}!"}', { key: 'k', value: 'say "hi"' }).body).toEqual({
    type: 'application/json',
    text: String.raw`{"v": "say \"hi\"", "is": "say \"hi\"!"}`,
  });
});

test('a value that is not there yet is null in JSON, and nothing elsewhere', () => {
  const swap = 'POST /{key}?from={expected} {"from": {expected}}';

  expect(made(swap, { key: 'k', expected: null })).toMatchObject({
    path: '/k?from=',
    body: { text: '{"from": null}' },
  });
});

test.each([
  ['put /{key}', /such as "PUT \/", and "put" is no method/],
  ['GET key', /such as "PUT \/", with a path that begins with a slash/],
  ['', /is no method/],
])('refuses "%s" with an example', (text, message) => {
  expect(() => requestTemplate(text, 'PUT /')).toThrow(message);
});

test('a placeholder in the middle of a JSON string leaves the body JSON', () => {
  const { body } = made(String.raw`POST / {"id": "a \" user:{key}", "v": {value}}`, { key: 'k', value: 'v' });

  expect(JSON.parse(body!.text)).toEqual({ id: 'a " user:k', v: 'v' });
});

test('a body of fields is sent as a form', () => {
  expect(made('POST / id={key}&item[text]={value}', { key: 'k', value: 'a&b' }).body).toEqual({
    type: 'application/x-www-form-urlencoded',
    text: 'id=k&item[text]=a%26b',
  });
});

test('a placeholder that a request cannot fill is refused, and a GraphQL selection is not', () => {
  const reading = (read: string) => () =>
    httpSystem({ nodes: 1, start: 'a {port}', write: 'PUT /{key} {value}', read });

  expect(reading('GET /{name}/{key}')).toThrow('read: {name} stands for nothing here; this request takes {key}');
  expect(reading('POST /{key} {expected}')).toThrow('{expected} stands for nothing');
  expect(reading(String.raw`POST /api {"query": "{item(id: \"{key}\") {text}}"}`)).not.toThrow();
});

test.each([{ 'x token': 'a' }, { token: 'a\n' }])('the headers %j, which HTTP cannot carry, are refused', (headers) => {
  expect(() =>
    httpSystem({ nodes: 1, start: 'a {port}', read: 'GET /{key}', write: 'PUT /{key} {value}', headers }),
  ).toThrow(/^headers\.(x )?token: must be/);
});
