import { type Evidence, FINAL_READS } from '@qflow/checkers';
import { type Cluster, isServed, rehearsal } from '@qflow/core';
import { expect, test } from 'vitest';
import { httpSystem } from '../description/target.ts';
import { type PlainRequest, requestFor } from '../http/request-template.ts';
import type { Sender } from '../http/sender.ts';
import { readOf, writeOf } from './application.ts';
import { itemCheck } from './checks/items.ts';
import { itemClient } from './client.ts';
import { applicationOf } from './described.ts';
import type { ItemPromise } from './expectations.ts';
import { firstItems } from './preflight.ts';
import { settle } from './settle.ts';
import { items, lifecycles } from './workload.ts';
import { Written } from './written.ts';

type Reply = readonly [status: number, body?: unknown, location?: string];
const server = { name: 'server', index: 0 };
const byId = { write: 'POST /notes {value}', read: 'GET /{write.id}' };
const byKey = { write: 'PUT /{key} {value}', read: 'GET /{key}', services: {} };

/** An application that is a function, on virtual time. */
function applicationWith(description: object, respond: (request: PlainRequest, seconds: number) => Reply) {
  const { application } = applicationOf(httpSystem({ start: 'web {port}', ...byId, ...description }).target)!;
  let nowNs = 0;
  const sleep = async (ms: number) => {
    nowNs += ms * 1e6;
  };
  const send: Sender['send'] = async (template, filling) => {
    const request = requestFor(template, filling);
    const [status, body = '', location] = respond(request, nowNs / 1e9);
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return {
      request,
      node: server.name,
      answer: { came: 'answer', status, reason: '', text, ...(location && { location }) },
    };
  };
  const client = itemClient(application, new Written(), { send, close: () => undefined });
  const cluster = { nodes: [server], clock: { nowNs: () => nowNs, sleep }, client: () => client } as unknown as Cluster;
  const { signal } = new AbortController();
  return {
    application,
    client,
    check: (promise: ItemPromise) => itemCheck(promise, application),
    preflight: () =>
      firstItems(application, { cluster, workload: items(application), scope: 'run', withinMs: 5_000, signal }),
    async verdict(promise: ItemPromise, writes = [writeOf('a'), writeOf('b')]) {
      const run = rehearsal(cluster, 1_000, signal);
      for (const write of writes) await run.apply(server, write);
      run.history.phase(FINAL_READS);
      await settle(application, run, 10e9);
      return itemCheck(promise, application).check(run.history.soFar());
    },
  };
}

/** Its ids are the written values. */
function notes(promises: object, read: (value: string, seconds: number, isWritten: boolean) => Reply) {
  const written = new Set<string>();
  return applicationWith({ promises }, ({ body, path }, seconds) =>
    body
      ? written.add(body.text) && [202, { id: body.text }]
      : read(path.slice(1), seconds, written.has(path.slice(1))),
  );
}

test.each<[string, string, (text: string, seconds: number) => Reply]>([
  ['pass', 'lies deep in a document', (text) => [200, { data: [{ text }] }]],
  ['pass', 'is missing until a worker is done', (text, seconds) => (seconds < 9 ? [404] : [200, { text }])],
  ['fail', 'stays missing', () => [404]],
  ['fail', 'shows the value of another', () => [200, { text: 'av1' }]],
  ['fail', 'alone cannot be read', () => [500]],
  ['inconclusive', 'is behind a rate limit', () => [429]],
])('kept says %s of an item that %s', async (verdict, _, read) => {
  const application = notes({}, (text, seconds) => (text === 'av1' ? [200, text] : read(text, seconds)));

  expect(await application.verdict('kept')).toMatchObject({ verdict });
});

test('kept claims no loss where nothing can be read', async () => {
  expect(await notes({}, () => [503]).verdict('kept')).toMatchObject({ verdict: 'inconclusive' });
});

test.each([
  [200, 'av2', 'pass'],
  [200, 'av1', 'fail'],
  [500, 'av1', 'pass'],
  [500, 'av2', 'pass'],
  [429, 'av1', 'pass'],
  [429, 'av2', 'fail'],
])('after a second write that got %i, the value %s is a %s', async (status, value, verdict) => {
  const application = applicationWith(byKey, ({ body }) =>
    body ? [body.text === 'av2' ? status : 200] : [200, value],
  );

  expect(await application.verdict('kept', [writeOf('a'), writeOf('a', 2)])).toMatchObject({ verdict });
});

test.each([
  [9, undefined, 'pass'],
  [11, undefined, 'inconclusive'],
  [11, '10s', 'fail'],
  [25, undefined, 'inconclusive'],
  [99, undefined, 'fail'],
])('a backlog that is done after %i s, with the bound %s, is a %s', async (lastSeconds, within, verdict) => {
  const application = notes({ becomes: { job: { state: 'done' } }, within }, (text, seconds) => [
    200,
    { text, job: { state: seconds < (text === 'av1' ? 9 : lastSeconds) ? 'new' : 'done' } },
  ]);

  expect(await application.verdict('becomes')).toMatchObject({ verdict });
});

test.each([
  [200, 1, 'pass'],
  [200, 0, 'fail'],
  [200, 2, 'fail'],
  [500, 0, 'pass'],
  [500, 2, 'fail'],
])('a write that got %i and has %i effects is a %s', async (status, effects, verdict) => {
  const once = { ask: 'GET /charges', count: 'charges' };
  const application = applicationWith({ ...byKey, promises: { once } }, ({ body }) =>
    body ? [body.text === 'bv1' ? status : 200] : [200, { charges: ['av1', ...Array(effects).fill('bv1')] }],
  );

  expect(await application.verdict('once')).toMatchObject({ verdict });
});

test.each<[string, Reply, string]>([
  ['GET /n/{write.id}', [201, '{"id": 9007199254740993}'], 'GET /n/9007199254740993'],
  ['GET /n/{write.rows[0].id}', [200, { rows: [{ id: 'a/b' }] }], 'GET /n/a%2Fb'],
  ['GET /n/{write.body}', [200, 'x7\n'], 'GET /n/x7'],
  ['GET {write.location}', [303, '', 'https://shop.example/n/7?full=1'], 'GET /n/7?full=1'],
  ['POST /find {"id": {write.id}}', [200, { id: 0 }], 'POST /find {"id": 0}'],
])('%s takes its id from the write', async (read, reply, request) => {
  const { client } = applicationWith({ read }, () => reply);
  await client.apply(writeOf('a'), 1_000);

  expect(await client.apply(readOf('a'), 1_000)).toMatchObject({ exchange: { request } });
});

test('the first item shows the request and response at which a description is wrong', async () => {
  const sound = (text: string, _: number, isWritten: boolean): Reply =>
    isWritten ? [200, { text, state: 'new' }] : [404];

  expect(await notes({}, sound).preflight()).toBeNull();
  expect(await notes({}, () => [404]).preflight()).toMatch(
    /is missing.*POST \/notes \w+ → 202 .*, then GET \/\w+ → 404/,
  );
  expect(await notes({ becomes: { state: 'done' } }, sound).preflight()).toMatch(
    /state "new", not "done".*promises\.becomes/,
  );
  expect(await applicationWith({}, () => [201, { uuid: 1 }]).preflight()).toContain(
    '→ 201 {"uuid":1}, which has nothing for {write.id}',
  );
});

test.each([{ acknowledged: false }, { saved: false }, { status: 'busy' }, { answer: [false, 'no'] }])(
  'the field %j of a returned record is no error',
  async (field) => {
    const replying = (record: object) =>
      applicationWith({}, () => [201, { ...record, ...field }]).client.apply(writeOf('a'), 1_000);

    expect(await replying({ id: 1, text: 'av1' })).toMatchObject({ type: 'ok' });
    expect(await replying({ text: 'av1' })).toMatchObject({ type: 'info', cause: 'status' });
    expect(await replying({ id: 1 })).toMatchObject({ type: 'info', cause: 'status' });
  },
);

test('the advice on a broken promise follows its kind', async () => {
  const application = applicationWith(byKey, ({ body }) => (body ? [200] : [200, 'av1 bv1']));
  const verdict = await application.verdict('kept', [writeOf('a'), writeOf('a', 2), writeOf('b')]);

  expect(verdict.verdict === 'fail' && application.check('kept').advice!(verdict.evidence)).toMatch(
    /a cache entry outlived/,
  );
});

test('a key is read between its two writes, and never written a third time', () => {
  const next = lifecycles(applicationWith(byKey, () => [200]).application);
  const lives = new Map<string | undefined, string>();
  for (let sequence = 0; sequence < 200; sequence++) {
    const { f, key, onOutcome } = next(sequence);
    lives.set(key, (lives.get(key) ?? '') + f[0]);
    onOutcome?.({ type: 'ok', value: 'seen' });
  }

  expect([...lives.values()].filter((life) => !/^w(rw)?r*$/.test(life))).toEqual([]);
  expect([...lives.values()].filter((life) => life.startsWith('wrw')).length).toBeGreaterThan(30);
});

/** A queue that takes `seconds` for each write, in order. A write for which `isAcknowledged` is false gets a 504. */
function queue(description: object, seconds: (value: string) => number, isAcknowledged: (value: string) => boolean) {
  const doneAt = new Map<string, number>();
  return applicationWith(description, ({ body, path }, now) => {
    if (body !== undefined) {
      doneAt.set(body.text, Math.max(0, ...doneAt.values()) + seconds(body.text));
      return isAcknowledged(body.text) ? [202, { id: body.text }] : [504];
    }
    const [text] = [...doneAt].find(([value, at]) => value.startsWith(path.slice(1)) && at <= now) ?? [];
    return text === undefined ? [404] : [200, { text }];
  });
}
const timedOut = Array.from({ length: 14 }, (_, place) => writeOf(`t${place}x`));

test.each([
  ['no read can show', byId, 1.5],
  ['a read by key shows', byKey, 1],
  ['take longer than the reads wait', byKey, 6],
])('a write behind timed-out ones that %s is late, and not lost', async (_, description, seconds) => {
  const application = queue(
    description,
    (value) => (value.startsWith('t') ? seconds : 0),
    (value) => !value.startsWith('t'),
  );

  expect(await application.verdict('kept', [writeOf('a'), ...timedOut, writeOf('b')])).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringMatching(/late/),
  });
});

test('a queue that stands still fails as late, and counts as no loss', async () => {
  const verdict = await queue(
    byId,
    (value) => (value === 'av1' ? 0 : 1e6),
    () => true,
  ).verdict('kept');

  expect(verdict).toMatchObject({
    verdict: 'fail',
    category: 'liveness',
    reason: expect.stringMatching(/1 of 2 items stayed late or were dropped, and nothing has moved for 10 s$/),
  });
  expect(JSON.stringify(verdict)).not.toContain('lostWrites');
});

test('only the items that a later write has overtaken are lost', async () => {
  const application = notes({}, (text) => (text === 'bv1' ? [200, text] : [404]));

  expect(
    await application.verdict(
      'kept',
      ['a', 'b', 'c', 'd'].map((key) => writeOf(key)),
    ),
  ).toMatchObject({
    reason: expect.stringContaining('is missing; 1 of 4 items stayed wrong, and 2 more did not get through'),
    evidence: expect.arrayContaining([expect.objectContaining({ lostWrites: 1 })]),
  });
});

/** A search that repeats its query. */
function search(description: object) {
  const stored = new Set<string>();
  const application = applicationWith({ read: 'GET /{write.text}', ...description }, ({ body, path }) => {
    if (body !== undefined) return stored.add(body.text) && [201, { text: body.text }];
    const query = path.slice(1);
    return [200, { query, hits: stored.has(query) ? [query] : [], total: Number(stored.has(query)) }];
  });
  return { ...application, forget: () => stored.clear() };
}

test('a read that repeats its query is refused before any fault', async () => {
  expect(await search({}).preflight()).toMatch(/repeats its query.*"hits":\[\].*valueAt: PATH.*nothing: TEXT/);
  expect(await search({ nothing: 'query' }).preflight()).not.toBeNull();
  expect(await search({ promises: { becomes: { query: '{value}' } } }).preflight()).toContain('repeats its query');
  expect(await search({ promises: { becomes: { total: 1 } } }).preflight()).toBeNull();
});

test.each([{ valueAt: 'hits' }, { valueAt: 'hits.0' }, { nothing: '"hits":[]' }])(
  'with %j an echo is no stored value',
  async (description) => {
    const { preflight, client, forget } = search(description);
    expect(await preflight()).toBeNull();
    await client.apply(writeOf('a'), 1_000);

    expect(await client.apply(readOf('a'), 1_000)).toMatchObject({ type: 'ok', value: 'av1' });
    forget();
    expect(await client.apply(readOf('a'), 1_000)).toMatchObject({ type: 'ok', value: null });
  },
);

test('a "nothing" text that stored items have too leaves their values alone', async () => {
  const application = applicationWith({ nothing: 'null' }, ({ body, path }) =>
    body
      ? [201, { id: body.text.slice(0, -2).toUpperCase() }]
      : [200, { text: `${path.slice(1).toLowerCase()}v1`, error: null }],
  );

  expect(await application.preflight()).toBeNull();
  expect(await application.verdict('kept')).toMatchObject({ verdict: 'pass' });
});

test.each([{ acknowledged: false }, { status: 'busy' }, { ok: false }, { error: 'E_TYPO' }])(
  'the field %j is no error once it has come with a stored item',
  async (field) => {
    const stored: string[] = [];
    let more = {};
    const { preflight, client } = applicationWith({}, ({ body, path }) =>
      body ? [200, { id: stored.push(body.text), ...field, ...more }] : [200, stored[Number(path.slice(1)) - 1]],
    );

    expect(await preflight()).toBeNull();
    expect(await client.apply(writeOf('a'), 1_000)).toMatchObject({ type: 'ok' });
    more = { error: 'disk full' };
    expect(await client.apply(writeOf('b'), 1_000)).toMatchObject({ type: 'info' });
  },
);

test('an error in a 200 stays an error where nothing is stored', async () => {
  const { preflight, client } = applicationWith({}, ({ body }) => (body ? [200, { id: 1, ok: false }] : [404]));

  expect(await preflight()).toContain('a write was not acknowledged');
  expect(await client.apply(writeOf('a'), 1_000)).toMatchObject({ type: 'info' });
});

test.each([
  [404, 'pass'],
  [200, 'fail'],
])('a refused write is served, and a read that gets %i for it is a %s', async (status, verdict) => {
  const application = applicationWith({ ...byKey, refused: 409 }, ({ body, path }) => {
    if (body !== undefined) return [path === '/a' ? 200 : 409];
    return [path === '/a' ? 200 : status, `${path.slice(1)}v1`];
  });

  expect(isServed(await application.client.apply(writeOf('b'), 1_000))).toBe(true);
  expect(await application.verdict('kept')).toMatchObject({ verdict });
});

test('a cure is given only where the evidence supports it', () => {
  const cureOf = (services: object, ...evidence: Evidence[]) =>
    (applicationWith({ services }, () => [200]).check('kept').advice as (lines: Evidence[]) => string | undefined)(
      evidence,
    );
  const problem = (problemKind: string) => ({ problem: '', problemKind });

  expect(cureOf({}, problem('missing'))).not.toContain('worker');
  expect(cureOf({ worker: 'work' }, problem('missing'))).toContain('worker');
  expect(cureOf({}, problem('altered'))).toBeUndefined();
  expect(cureOf({}, { type: 'ok', f: 'read', value: null }, problem('unfinished'))).toBeUndefined();
  expect(cureOf({}, { type: 'ok', f: 'read', value: 'late' })).toBeUndefined();
});

test.each([
  [{ state: 'done', tags: ['a', 'b'] }, null],
  [{ state: 'failed' }, null],
  [{ state: 'new' }, 'has state "new", not "done" or "failed"'],
  [{ state: 'done', tags: 'a' }, 'has tags "a", not ["a","b"], and state "done", not "failed"'],
])('becomes with several ends judges %j', async (fields, problem) => {
  const becomes = [{ state: 'done', tags: ['a', 'b'] }, { state: 'failed' }];
  const application = () =>
    notes({ becomes }, (text, _, isWritten) => (isWritten ? [200, { text, ...fields }] : [404]));

  expect(await application().preflight()).toEqual(problem && expect.stringContaining(problem));
  expect(await application().verdict('becomes')).toMatchObject({ verdict: problem ? 'fail' : 'pass' });
});

test.each([
  [[], 'must have at least one end'],
  [['done'], 'must be fields of the read'],
  [[{}], 'must be fields of the read'],
])('becomes refuses %j', (becomes, message) => {
  expect(() => notes({ becomes }, () => [404])).toThrow(message);
});
