import type { Json } from '@qflow/checkers';
import { ABORTED, MISMATCH } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { clientAt, serve } from '../../testing/served.ts';
import { httpSystem } from '../target.ts';
import { TRY_CONFLICT } from './conflicts.ts';

type Description = Omit<Parameters<typeof httpSystem>[0], 'nodes'>;
type Route = (parts: string[], body: string) => number | object | string;

/** A client of a server with these routes, each by the method and the first part of its path. A number is a status without a body. */
async function clientOf(description: Description, routes: Readonly<Record<string, Route>>) {
  const requests: string[] = [];
  const url = await serve(async (request, response) => {
    const [, first, ...parts] = request.url!.split('/').map(decodeURIComponent);
    const body = (await request.toArray()).join('');
    requests.push(`${request.method} ${first}`);
    const result = routes[`${request.method} ${first}`]!(parts, body);
    if (typeof result === 'number') response.writeHead(result).end();
    else response.end(typeof result === 'string' ? result : JSON.stringify(result));
  });
  const { target } = httpSystem({ ...description, nodes: [{ url, pid: process.pid }] });
  const client = await clientAt(target, [url]);
  const apply = (f: string, key: string | undefined, value: Json = null) =>
    client.apply({ f, ...(key && { key }), value }, 60_000);
  return { apply, requests };
}

test('a lock passes the fields of its steps on to the release', async () => {
  let holder: string | undefined;
  const leases: string[] = [];
  const lock = {
    acquire: [{ send: 'POST /sessions/{lease.seconds}', as: 'session' }, 'PUT /locks/{key}/{session.id}'],
    release: 'DELETE /sessions/{session.id}',
    tokenAt: 'index',
  };
  const { apply } = await clientOf(
    { lock },
    {
      'POST sessions': ([seconds]) => ({ id: `s${leases.push(seconds!)}` }),
      'PUT locks': ([, session]) => {
        holder ??= session;
        return holder === session ? { index: leases.length } : 423;
      },
      'DELETE sessions': ([session]) => {
        if (holder !== session) return 404;
        holder = undefined;
        return 200;
      },
    },
  );
  const acquire = (name: string) => apply('acquire', 'l1', { holder: name, leaseMs: 1_500 });

  const grant = { holder: 'h1', token: 1, 'session.id': 's1' };
  expect(await acquire('h1')).toMatchObject({ type: 'ok', value: grant });
  expect(await acquire('h2')).toMatchObject({ type: 'fail', error: MISMATCH });
  expect(await apply('release', 'l1', grant)).toMatchObject({ type: 'ok' });
  expect(await acquire('h3')).toMatchObject({ type: 'ok', value: { token: 3 } });
  expect(leases).toEqual(['2', '2', '2']);
});

describe('a transaction', () => {
  const append = (element: string) => [
    ['append', 'x', element],
    ['r', 'x', null],
  ];

  async function withBatches(outcome: () => number | undefined = () => undefined) {
    const data = new Map<string, { value: string; version: number }>();
    const transaction = {
      read: 'GET /data/{key}',
      unchanged: '{"key": {key}, "version": {read.version}}',
      absent: '{"key": {key}, "version": 0}',
      write: '{"key": {key}, "value": {value.base64}}',
      commit: 'POST /batch [{conditions}, {writes}]',
    };
    const batches: object[][] = [];
    const client = await clientOf(
      { transaction },
      {
        'GET data': ([key]) => data.get(key!) ?? 404,
        'POST batch': (_, body) => {
          batches.push(JSON.parse(body));
          for (const { key, value } of JSON.parse(body)) if (value) data.set(key, { value, version: batches.length });
          return outcome() ?? 200;
        },
      },
    );
    return { ...client, batches };
  }

  test('as a batch has a condition for each read, also without writes', async () => {
    const { apply, batches } = await withBatches();

    await apply('txn', undefined, append('1'));
    const second = await apply('txn', undefined, append('2'));
    await apply('txn', undefined, [['r', 'x', null]]);

    expect(second).toMatchObject({ type: 'ok', value: [expect.anything(), ['r', 'x', ['1', '2']]] });
    const write = { value: expect.any(String) };
    expect(batches).toMatchObject([[{ version: 0 }, write], [{ version: 1 }, write], [{ version: 2 }]]);
  });

  test.each([
    [200, false],
    [409, true],
  ])('whose stale commit gets %i counts as refused: %s', async (status, isRefused) => {
    const statuses = [200, status];
    const { apply } = await withBatches(() => statuses.shift());

    expect(await apply(TRY_CONFLICT, undefined, 'transaction')).toMatchObject({ type: 'ok', value: isRefused });
  });

  test.each([
    [409, { type: 'fail', error: ABORTED }],
    [503, { type: 'info' }],
  ])('whose commit gets %i ends as %j', async (status, expected) => {
    const { apply } = await withBatches(() => status);

    expect(await apply('txn', undefined, append('1'))).toMatchObject(expected);
  });

  test.each([
    [200, 'ok', 'POST commit'],
    [409, 'fail', 'DELETE open'],
    [503, 'fail', 'DELETE open'],
  ])('as a session whose write gets %i is "%s", and ends with %s', async (status, type, last) => {
    const transaction = {
      begin: 'POST /open',
      read: 'GET /in/{begin.id}/{key}',
      write: 'PUT /in/{begin.id}/{key} {value}',
      commit: 'POST /commit/{begin.id}',
      rollback: 'DELETE /open/{begin.id}',
    };
    const ofSession = (result: number) => (parts: string[]) => (parts[0] === 't7' ? result : 400);
    const { apply, requests } = await clientOf(
      { transaction },
      {
        'POST open': () => ({ id: 't7' }),
        'GET in': ofSession(404),
        'PUT in': ofSession(status),
        'POST commit': ofSession(200),
        'DELETE open': ofSession(200),
      },
    );

    expect(await apply('txn', undefined, [['append', 'x', '1']])).toMatchObject({ type });
    expect(requests.at(-1)).toBe(last);
  });
});

test.each<[string, (messages: string[]) => object | string]>([
  ['a list', (messages) => messages],
  ['objects in an envelope', (messages) => ({ total: 2, items: messages.map((body) => ({ body })) })],
  ['base64', (messages) => messages.map((body) => ({ payload: btoa(body) }))],
  ['lines', (messages) => messages.join('\n')],
  ['lines of JSON', (messages) => messages.map((body) => JSON.stringify({ body })).join('\n')],
])('the messages of a queue are read in their order from %s', async (_, shown) => {
  const messages: string[] = [];
  const { apply } = await clientOf(
    { queue: { enqueue: 'POST /queue {value}', messages: 'GET /queue' } },
    { 'POST queue': (_, body) => ({ length: messages.push(body) }), 'GET queue': () => shown(messages) },
  );

  for (const message of ['m2', 'm1']) await apply('enqueue', 'q', message);

  expect(await apply('drain', 'q')).toMatchObject({ type: 'ok', value: ['m2', 'm1'] });
});

test('events have the clocks that the system shows', async () => {
  const events: object[] = [];
  const { apply } = await clientOf(
    { events: { publish: 'POST /events {value}', deliveries: 'GET /events', clockAt: 'time' } },
    { 'POST events': (_, text) => ({ length: events.push({ text, time: 7 }) }), 'GET events': () => events },
  );

  await apply('publish', undefined, 'e1');

  expect(await apply('deliveries', undefined)).toMatchObject({ value: [{ id: 'e1', place: 1, stamp: 7 }] });
});

test('a counter and ids are read from their fields, and a missing field is no result', async () => {
  const { apply } = await clientOf(
    {
      counter: { increment: 'POST /sum/{key}/{value}', count: 'GET /sum/{key}', countAt: 'data.sum' },
      ids: { generate: 'POST /ids', idAt: 'id' },
      nothing: 'data',
    },
    { 'GET sum': () => ({ data: { sum: 12 } }), 'POST ids': () => ({ uuid: 'a' }) },
  );

  expect(await apply('read', 'increments')).toMatchObject({ type: 'ok', value: 12 });
  expect(await apply('generate', 'ids')).toMatchObject({ type: 'info', error: expect.stringContaining('has no id') });
});

test('content is uploaded as a file, and compared when it comes back', async () => {
  let content = '';
  const { apply } = await clientOf(
    { content: { put: { send: 'POST /add', upload: 'file' }, get: 'GET /cat/{put.Hash}' } },
    {
      'POST add': (_, body) => {
        content = /name="file".*\r\n\r\n(.*)\r\n/.exec(body)![1]!;
        return { Hash: 'Qm1' };
      },
      'GET cat': ([hash]) => (hash === 'Qm1' ? content : 404),
    },
  );

  await apply('keep', 'b1/100');
  expect(await apply('fetch', 'b1/100')).toMatchObject({ type: 'ok', value: 'right' });
  content = content.slice(0, -1);
  expect(await apply('fetch', 'b1/100')).toMatchObject({ type: 'ok', value: 'wrong' });
});

test.each([
  [undefined, false],
  [{ without: 'succeeded' }, true],
])('with the mismatch %j, a refusal by a missing field is recognised: %s', async (mismatch, isRefused) => {
  let writes = 0;
  const { apply } = await clientOf(
    { mismatch, lock: { acquire: ['POST /lease', 'PUT /lock/{key}'], release: 'DELETE /lock' } },
    { 'POST lease': () => ({ id: 1 }), 'PUT lock': () => (writes++ === 0 ? { succeeded: true } : {}) },
  );

  expect(await apply(TRY_CONFLICT, undefined, 'lock')).toMatchObject({ type: 'ok', value: isRefused });
});

test('a block has its digest, and the keys at paths with a wildcard', async () => {
  const chain = {
    block: 'GET /blocks/{height}',
    digestAt: 'id',
    accusedAt: 'evidence.*.by',
    signersAt: 'signers',
    signer: 'GET /key',
  };
  const block = { id: 'd1', evidence: [{ by: 'k4' }, { other: 1 }], signers: ['k1', ''] };
  const { apply } = await clientOf(
    { read: 'GET /{key}', write: 'PUT /{key} {value}', chain },
    { 'GET blocks': ([height]) => (height === '1' ? block : 404) },
  );

  expect(await apply('block', undefined, 1)).toMatchObject({
    value: { digest: 'd1', accused: ['k4'], signers: ['k1'] },
  });
  expect(await apply('block', undefined, 2)).toMatchObject({ type: 'ok', value: null });
});

test.each<[Description, RegExp]>([
  [{ lock: { acquire: 'PUT /lock', release: 'DELETE /lock' } }, /lock.acquire.*must have \{key\}/],
  [{ lock: { acquire: 'PUT /{key}', release: 'DELETE /{session.id}' } }, /lock.release.*\{session.id\}/],
  [{ queue: { enqueue: 'POST /queue {value}' } }, /needs "dequeue" or "messages"/],
  [{ content: { put: 'POST /add {value}', get: 'GET /cat' } }, /content.get.*\{put.hash\}/],
  [{ transaction: { read: 'GET /{key}', write: 'PUT /{key} {value}', commit: 'POST /commit' } }, /add "begin"/],
])('the description %j is refused', (description, message) => {
  expect(() => httpSystem({ ...description, nodes: 1, start: 'server {port}' })).toThrow(message);
});
