import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { initialized } from '../testing/initialized.ts';

const text = { type: 'string' };
const recordOf = (properties: object) => ({ properties, required: Object.keys(properties) });
const routeOf = (sent: object, returned: object = recordOf({ id: text })) => ({
  parameters: [{ in: 'body', name: 'body', schema: sent }],
  responses: { 200: { schema: returned } },
});
const notesWith = (fields: object, path = '/notes') => ({
  swagger: '2.0',
  paths: { [path]: { post: routeOf(recordOf({ title: text, ...fields })) }, [`${path}/{id}`]: { get: {} } },
});
const from = (document: object | string, flags = {}) => initialized({ api: document }, { openapi: 'api', ...flags });
const bodyOf = (line: string) => JSON.parse(line.replace(/^\S+ \S+ /, '').replace('{value}', '0'));

test('finds a read on another path, and renames no item in its update', async () => {
  const repo = recordOf({ id: text, name: text, about: text, owner: recordOf({ id: text, login: text }) });
  const route = routeOf({ properties: { name: text, about: text } }, repo);
  const parameters = ['owner', 'repo'].map((name) => ({ in: 'path', name, ...text }));
  const paths = { '/user/repos': { post: route }, '/repos/{owner}/{repo}': { parameters, get: route, patch: route } };

  expect((await from({ swagger: '2.0', basePath: '/v1/', paths })).target.operations).toEqual({
    repo: { write: 'POST /v1/user/repos {"name": {value}}', read: 'GET /v1/repos/{repo.owner.login}/{repo.name}' },
    'update-repo': 'PATCH /v1/repos/{repo.owner.login}/{repo.name} {"about": {value}}',
  });
});

test.each([
  [
    {
      '/notes': { post: { ...routeOf({}), responses: { 201: { headers: { Location: {} } } } } },
      '/notes/{id}': { get: {} },
    },
    'GET {note.location}',
  ],
  [{ '/notes/{id}': { put: routeOf({}), get: {} } }, 'GET /notes/{key}'],
  [
    { '/notes/': { put: routeOf({}, recordOf({ data: recordOf({ _id: text }) })) }, '/notes/{id}/': { get: {} } },
    'GET /notes/{note.data._id}/',
  ],
  [{ '/notes': { post: routeOf({}), get: {} } }, 'GET /notes'],
])('pairs a create with its read (%#)', async (paths, read) => {
  expect((await from({ swagger: '2.0', paths })).target.operations.note.read).toBe(read);
});

test('chooses three resources that it can fill in, or those that are named', async () => {
  const parts = [
    notesWith({ planet_id: text }, '/moons'),
    ...['/tokens', '/notes', '/boxes', '/cities'].map((path) => notesWith({}, path)),
    notesWith({ boxId: text }, '/toys'),
  ];
  const document = { swagger: '2.0', paths: Object.assign({}, ...parts.map(({ paths }) => paths)) };

  expect(Object.keys((await from(document)).target.operations)).toEqual(['note', 'box', 'city']);
  const { target, out } = await from(document, { resources: 'moon, /toys' });
  expect(target.operations.toy.write).toContain('"boxId": {parent-box.id}');
  expect(out).toContain('give an existing planet_id');
  await expect(from(document, { resources: 'sun' })).rejects.toThrow('has no resource "sun"; --resources takes moon');
});

test('text of the document stays text', async () => {
  const unit = fc.constantFrom(
    '$',
    '{HOME}',
    '{value}',
    '{a.b}',
    '\nbefore: x',
    "'",
    '"',
    ' #',
    '\\',
    '\u2028',
    '\ud800',
  );
  const staysText = fc.property(fc.string({ unit, minLength: 1 }), async (said) => {
    const { target } = await from({ ...notesWith({ [said]: { enum: [said] } }), basePath: `/${said}` });

    expect(Object.keys(target)).toEqual(['start', 'reuse', 'outside', 'operations']);
    expect(target.operations.note.write.match(/\$|\{[\w.]+\}/g)).toEqual(['{value}']);
    expect(bodyOf(target.operations.note.write)).toEqual({ title: 0, [said]: said });
  });
  await fc.assert(staysText, { seed: 1, numRuns: 25 });
});

test('marks a schema that requires itself, and a pattern without an end', async () => {
  const self = { $ref: '#/definitions/tree' };
  const { out } = await from({
    ...notesWith({ slow: { ...text, minLength: 90, pattern: '^(\\w+)+!{9999}$' }, tree: self }),
    definitions: { tree: { allOf: [self, recordOf({ a: self, b: self, c: self })] } },
  });

  expect(out).toContain('give a valid slow; complete the body');
});

test.each([
  ['', 'is no OpenAPI document'],
  ['<!doctype html>', 'is a web page'],
  ['openapi: 3.0.0\na: b: c', 'at line 2'],
  ['openapi: 3.0.0', 'has no POST or PUT'],
  [' '.repeat(32_000_001), 'is larger than 32 MB'],
  [`{"openapi": "3.0.0", "a": ${'['.repeat(50_000)}${']'.repeat(50_000)}}`, 'is nested too deeply'],
])('refuses a bad document (%#)', async (document, message) => {
  await expect(from(document)).rejects.toThrow(message);
});

/** A text among the pages is a redirect. */
async function served(pages: Readonly<Record<string, object | string>>) {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    const page = pages[url];
    requests.push(url);
    if (typeof page === 'string') response.writeHead(302, { location: page });
    response.end(JSON.stringify(page));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { requests, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const [near, far] = [{ enum: ['near'] }, { enum: ['far'] }];

test('a file refers only to files of the project', async () => {
  const other = await served({ '/': far });
  const api = notesWith({ a: { $ref: '../near.json' }, b: { $ref: '../../far.json' }, c: { $ref: other.url } });
  const files = { 'my docs/api.json': api, 'near.json': near, '../far.json': far };
  const { target, out } = await initialized(files, { openapi: 'my docs/api.json' });

  expect(bodyOf(target.operations.note.write)).toMatchObject({ a: 'near', b: 'test', c: 'test' });
  expect(out).toContain('no other host is followed');
  expect(other.requests).toEqual([]);
});

test('a URL leads to no other host, and to no file', async () => {
  const other = await served({ '/': far });
  const { project } = await initialized({ far });
  const api = notesWith({
    a: { $ref: 'near' },
    c: { $ref: other.url },
    d: { $ref: '/away' },
  });
  const { url } = await served({
    '/': '/v1/api',
    '/v1/api': api,
    '/v1/near': near,
    '/away': other.url,
    '/loop': '/loop',
    '/local': notesWith({ b: { $ref: `file://${project}/far` } }),
  });
  const { target } = await initialized({}, { openapi: url });

  expect(bodyOf(target.operations.note.write)).toMatchObject({ a: 'near', c: 'test', d: 'test' });
  await expect(initialized({}, { openapi: `${url}/local` })).rejects.toThrow('refers to a local file');
  await expect(initialized({}, { openapi: `${url}/away` })).rejects.toThrow('no other host is followed');
  await expect(initialized({}, { openapi: `${url}/loop` })).rejects.toThrow('responds with 302');
  expect(other.requests).toEqual([]);
});

test.each([
  [recordOf({ net: { ...text, example: '19.90' } }), { net: '19.90' }],
  [recordOf({ code: { ...text, examples: ['EUR'] } }), { code: 'EUR' }],
  [{ ...recordOf({ value: text }), example: { value: '5 CHF' } }, { value: '5 CHF' }],
  [recordOf({ unitPrice: text, currency_code: text }), { unitPrice: '1', currency_code: 'USD' }],
])('sends no word as a price or a currency, and asks for a free text (%#)', async (record, body) => {
  const paths = { '/prices': { post: routeOf(record) }, '/prices/{id}': { get: {} } };

  const { target, text: file } = await from({ swagger: '2.0', paths });

  expect(bodyOf(target.operations.price.write)).toEqual(body);
  expect(file).toContain('put {value} into a field that the read shows');
});
