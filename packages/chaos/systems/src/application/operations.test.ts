import { FINAL_READS, operations as operationsIn } from '@qflow/checkers';
import { type Cluster, rehearsal } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { experimentsOf } from '../description/experiments-of.ts';
import { httpSystem } from '../description/target.ts';
import { type PlainRequest, requestFor } from '../http/request-template.ts';
import type { Sender } from '../http/sender.ts';
import { freshResponses } from './checks/fresh-responses.ts';
import { honestErrors } from './checks/honest-errors.ts';
import { itemCheck } from './checks/items.ts';
import { ownValues } from './checks/own-values.ts';
import { itemClient } from './client.ts';
import { applicationOf } from './described.ts';
import { firstItems } from './preflight.ts';
import { settle } from './settle.ts';
import { items } from './workload.ts';
import { Written } from './written.ts';

type Reply = readonly [status: number, body?: unknown];
/** `isFaulty`: the request is one of a stretch in the middle of the load. */
type Server = (request: PlainRequest, isFaulty: boolean) => Reply;
const node = { name: 'server', index: 0 };

/** The preflight, the load and the final reads of an application that is a function, on virtual time. */
async function runOf(description: object, respond: Server) {
  const { application } = applicationOf(httpSystem({ start: 'web {port}', ...description }).target)!;
  let [nowNs, isFaulty] = [0, false];
  const send: Sender['send'] = async (template, filling) => {
    const request = requestFor(template, filling);
    const [status, body = {}] = respond(request, isFaulty);
    return { request, node: node.name, answer: { came: 'answer', status, reason: '', text: JSON.stringify(body) } };
  };
  const client = itemClient(application, new Written(), { send, close: () => undefined });
  const sleep = async (ms: number) => {
    nowNs += ms * 1e6;
  };
  const clock = { nowNs: () => nowNs, sleep };
  const cluster = { nodes: [node], clock, client: () => client } as unknown as Cluster;
  const { signal } = new AbortController();
  const workload = items(application);
  const problem = await firstItems(application, { cluster, workload, scope: 'run', withinMs: 5_000, signal });
  if (problem !== null) return { problem };

  const run = rehearsal(cluster, 1_000, signal);
  const next = workload.begin(undefined as never);
  for (let sequence = 0; sequence < 240; sequence++) {
    isFaulty = sequence >= 100 && sequence < 160;
    const due = next(sequence);
    const outcome = await run.apply(node, due);
    due.onOutcome?.(outcome);
  }
  run.history.phase(FINAL_READS);
  await settle(application, run, nowNs);
  const history = run.history.soFar();
  const checks = [
    ...(['kept', 'becomes', 'once'] as const).map((one) => itemCheck(one, application)),
    ownValues(application),
    freshResponses,
    honestErrors({}),
  ];
  const failures = checks.flatMap((check) => {
    const found = check.check(history);
    return found.verdict === 'fail' ? `${check.name}: ${found.reason}` : [];
  });
  return { failures, sent: [...new Set(operationsIn(history).map(({ f }) => f))].sort() };
}

describe('a shop with cards', () => {
  const operations = {
    card: { write: 'POST /cards {"name": {value}}', read: 'GET /cards/{card.id}' },
    spend: { write: 'POST /cards/{card.id}/spend {"memo": {value}}', becomes: { cents: 40 } },
    overspend: { write: 'POST /cards/{card.id}/overspend', refused: 402 },
    rename: 'PUT /cards/{card.id} {"name": {value}}',
    receipt: { write: 'POST /cards/{card.id}/receipts', read: 'GET /receipts/{receipt.id}' },
    close: 'DELETE /cards/{card.id}',
  };
  /** During the fault it fails one kind of write, or acknowledges it and does nothing. */
  function shop(habit: 'fails' | 'drops' = 'fails', victim = ''): Server {
    const records = new Map<string, object>();
    let ids = 0;
    return ({ method, path, body }, isFaulty) => {
      const [, kind, id, action = method] = path.split('/');
      const own = `/${kind}/${id}`;
      if (method === 'GET') return records.has(own) ? [200, records.get(own)] : [404];
      if (id !== undefined && !records.has(own)) return [404];
      if (action === 'overspend') return [402];
      if (isFaulty && habit === 'fails' && ids++ % 2 === 0) return [500];
      const fields = JSON.parse(body?.text ?? '{}');
      const effects: Record<string, () => unknown> = {
        POST: () => records.set(`/cards/${ids}`, { ...fields, cents: 100 }),
        receipts: () => records.set(`/receipts/${ids}`, { total: 60 }),
        spend: () => records.set(own, { ...records.get(own), cents: 40 }),
        PUT: () => records.set(own, { ...records.get(own), ...fields }),
        DELETE: () => records.delete(own),
      };
      ids += 1;
      if (!(isFaulty && action === victim)) effects[action]!();
      return [200, { id: ids }];
    };
  }

  test('takes part with every operation, and passes although writes fail', async () => {
    expect(await runOf({ operations }, shop())).toEqual({
      failures: [],
      sent: ['card', 'close', 'overspend', 'read', 'receipt', 'rename', 'spend'],
    });
  });

  test.each([
    ['POST', 'kept: an acknowledged item of "card" is missing'],
    ['PUT', 'kept: an acknowledged item of "rename" shows an older value'],
    ['DELETE', 'kept: an acknowledged item of "close" is still there after its deletion'],
    ['receipts', 'kept: an acknowledged item of "receipt" is missing'],
    ['spend', 'becomes: an acknowledged item of "spend" has cents 100, not 40'],
  ])('fails where it drops %s', async (victim, reason) => {
    expect(await runOf({ operations }, shop('drops', victim))).toMatchObject({
      failures: [expect.stringContaining(reason)],
    });
  });

  test('keeps a card whose part is deleted', async () => {
    const unspend = 'DELETE /cards/{card.id}/spend';

    expect(await runOf({ operations: { ...operations, unspend } }, shop())).toEqual({
      failures: [],
      sent: expect.arrayContaining(['unspend']),
    });
  });

  test('has to delete a card by a longer path, if the trial saw it vanish', async () => {
    const close = 'DELETE /cards/{card.id}/DELETE';

    expect(await runOf({ operations: { ...operations, close } }, shop('drops', 'DELETE'))).toMatchObject({
      failures: [expect.stringContaining('"close" is still there after its deletion')],
    });
  });

  test.each(['GET /cards/{card.id}', 'GET /cards/{card.id}/details'])(
    'is told before any fault that %s outlives the card',
    async (read) => {
      const sound = shop();
      const keeping: Server = (request) => (request.method === 'DELETE' ? [200] : sound(request, false));

      expect(await runOf({ operations: { ...operations, card: { ...operations.card, read } } }, keeping)).toEqual({
        problem: expect.stringMatching(/^operations.close: .*still there after its deletion.*"becomes"$/),
      });
    },
  );

  test.each([
    [{ close: 'DELETE /cards/{card.uid}' }, /^operations.card: .* → 200 {"id":\d+}, which has nothing for {card.uid}$/],
    [{ close: 'DELETE /card/{card.id}' }, /^operations.close: a write was not acknowledged: DELETE \/card\/\d+ → 404/],
  ])('is told of %j before any fault', async (changed, problem) => {
    expect(await runOf({ operations: { ...operations, ...changed } }, shop())).toEqual({
      problem: expect.stringMatching(problem),
    });
  });
});

describe('a receiver of webhooks whose sender retries', () => {
  const description = { write: 'POST /events {value}', read: 'GET /payments/{write.id}', retried: true };
  function receiver(bug?: 'marks first' | 'stores twice'): Server {
    const [seen, payments] = [new Map<string, number>(), new Map<number, string>()];
    let ids = 0;
    return ({ path, body }, isFaulty) => {
      if (body === undefined)
        return payments.has(Number(path.split('/')[2])) ? [200, payments.get(Number(path.split('/')[2]))] : [404];
      if (seen.has(body.text) && bug !== 'stores twice') return [200, { id: seen.get(body.text) }];
      if (!isFaulty || bug === 'marks first') seen.set(body.text, ++ids);
      if (isFaulty) return [503];
      payments.set(ids, body.text);
      return [200, { id: ids }];
    };
  }

  test('passes, and so does its bug where no write is repeated', async () => {
    expect(await runOf(description, receiver())).toMatchObject({ failures: [] });
    expect(await runOf({ ...description, retried: false }, receiver('marks first'))).toMatchObject({ failures: [] });
  });

  test.each([
    ['marks first', /^kept: an acknowledged item is missing/],
    ['stores twice', /^once: an acknowledged item was stored again when it was repeated: {write.id} is \d+ and \d+/],
  ] as const)('fails where it %s', async (bug, reason) => {
    expect(await runOf(description, receiver(bug))).toMatchObject({ failures: [expect.stringMatching(reason)] });
  });
});

test('a read that names no item has to show every acknowledged value', async () => {
  const document = (isLossy: boolean): Server => {
    const lines: string[] = [];
    return ({ body }, isFaulty) =>
      body === undefined ? [200, { lines }] : [200, { lines: isLossy && isFaulty ? 0 : lines.push(body.text) }];
  };
  const description = { write: 'POST /documents/1 {value}', read: 'GET /documents/1' };

  expect(await runOf(description, document(false))).toMatchObject({ failures: [] });
  expect(await runOf(description, document(true))).toMatchObject({ failures: [expect.stringContaining('is missing')] });
});

test('a read that names no item and shows only the last write is refused before any fault', async () => {
  let last = '';
  const register: Server = ({ body }) => {
    last = body?.text ?? last;
    return [200, { last }];
  };

  expect(await runOf({ write: 'PUT /setting {value}', read: 'GET /setting' }, register)).toEqual({
    problem: expect.stringContaining('a second write has replaced the first'),
  });
});

const card = { write: 'POST /cards {value}', read: 'GET /cards/{card.id}' };

/** During the fault it stores nothing, and responds with this body. */
function cards(underFault: object): Server {
  const stored: string[] = [];
  return ({ method, path, body }, isFaulty) => {
    if (method === 'GET') return [200, stored[Number(path.split('/')[2]) - 1]];
    if (method === 'PUT') return [body?.text === '{"was": false}' ? 200 : 400];
    return [200, isFaulty ? underFault : { id: stored.push(body!.text), frozen: false }];
  };
}

test('a 200 with a text under "refused" promises nothing', async () => {
  const stale = { id: 0, outcome: 'STALE' };

  expect(await runOf({ operations: { card }, refused: [409, 'STALE'] }, cards(stale))).toMatchObject({ failures: [] });
  expect(await runOf({ operations: { card }, refused: 409 }, cards(stale))).toMatchObject({
    failures: [expect.stringContaining('is missing')],
  });
});

test('a boolean fills a placeholder, but does not stand in for an id', async () => {
  const operations = { card, freeze: 'PUT /cards/{card.id} {"was": {card.frozen}}' };

  expect(await runOf({ operations }, cards({ id: false, frozen: false }))).toEqual({
    failures: [],
    sent: ['card', 'freeze', 'read'],
  });
});

test('an operation keeps its conditional headers off its read, and may store nothing', () => {
  const headers = { 'If-None-Match': '*', 'if-unmodified-since': 'today', 'x-notif-id': '1' };
  const { target } = httpSystem({ start: 'web {port}', operations: { card: { ...card, headers, stores: false } } });
  const { write, read, storesNothing } = applicationOf(target)!.application.operations[0]!;

  expect([write.headers, read?.headers, storesNothing]).toEqual([headers, { 'x-notif-id': '1' }, true]);
});

test.each([{ write: 'POST /' }, { operations: { poke: 'POST /' } }])(
  '%j passes the trial, and the experiments under load ask for a read',
  async (description) => {
    const experiments = experimentsOf(httpSystem({ start: 'web {port}', ...description }), []);
    const reasons = experiments.filter(({ workload }) => workload.name === 'items').map((one) => one.notPromised);

    expect(await runOf(description, () => [200])).toMatchObject({ failures: [] });
    expect([...new Set(reasons)]).toEqual([expect.stringContaining('No write has a "read"')]);
  },
);

test.each<[object, string]>([
  [{ operations: { card, close: 'DELETE /{cart.id}' } }, 'operations.close.write: {cart.id} stands for nothing here'],
  [
    { operations: { card, a: 'PUT /{b.id}', b: 'PUT /{a.id}' } },
    'operations.a: operations name each other in a circle: a → b → a',
  ],
  [{ operations: { card, read: 'GET /' } }, 'operations.read: the name "read" is reserved'],
  [{ operations: { card }, setup: { send: 'POST /', as: 'card' } }, 'operations.card: the name "card" stands twice'],
  [
    { operations: { card }, setup: ['POST /{shop.id}', { send: 'POST /', as: 'shop' }] },
    'setup.0: {shop.id} stands for nothing here',
  ],
  [{ operations: { card }, headers: { token: '{befor.token}' } }, 'headers: {befor.token} stands for nothing here'],
  [{ operations: { card }, read: 'GET /' }, 'read: needs a "write" beside it'],
  [{ operations: { poke: 'POST /' }, promises: { becomes: { a: 1 } } }, 'promises.becomes: is about the operations'],
  [{ write: 'POST /', promises: { becomes: { a: 1 } } }, 'write: needs a "read"'],
  [{ write: 'PUT /{key} {value}', cas: 'PUT /{key}/{expected} {value}' }, 'read: must be a request such as'],
  [
    { operations: { card }, ignore: ['stats:#'], compare: ['POST /charges/#', 'stats:#'] },
    'compare.1: "stats:#" stands under "ignore" too',
  ],
  [
    { operations: { card: { write: 'POST /cards', read: 'GET /cards' } } },
    'operations.card: has a "read" that cannot tell its item',
  ],
  [{ operations: { card: { ...card, refused: 503 } } }, 'operations.card.refused: must be a status from 400 to 499'],
  [{}, 'read: must be a request such as'],
])('%j is refused', (description, message) => {
  expect(() => httpSystem({ start: 'web {port}', ...description })).toThrow(message);
});

test('braces that select fields of GraphQL stay as typed', () => {
  const body = '{"query": "mutation { add(text: \\"{value}\\") {uuid} }"}';
  const description = { write: `POST /graphql ${body}`, read: 'GET /{write.id}' };
  const { requests } = applicationOf(httpSystem({ start: 'web {port}', ...description }).target)!.application;

  expect(requestFor(requests.write!, { value: 'v', uuid: 'u' }).body?.text).toBe(body.replace('{value}', 'v'));
});

test.each([
  { write: 'POST /notes {value}', headers: { greeting: 'Hi {user.name}' } },
  { write: 'POST /graphql {"query": "mutation { add(text: \\"{value} {user.name}\\") {uuid} }"}' },
])('the field of an unknown response is refused in a header and in GraphQL too: %j', (description) => {
  expect(() => httpSystem({ start: 'web {port}', read: 'GET /{write.id}', ...description })).toThrow('{user.name}');
});

test.each<[string, boolean, (own: string, other: string, isFaulty: boolean) => unknown]>([
  ['a record with the value of another', true, (own, other, isFaulty) => ({ text: isFaulty ? other : own })],
  ['a page with the value of another', true, (own, other, isFaulty) => `<p>${isFaulty ? other : own}</p>`],
  ['a query with the row of another', true, (own, other, isFaulty) => [{ text: isFaulty ? other : own }]],
  ['a list that lacks the item for a while', false, (own, other, isFaulty) => (isFaulty ? [other] : [other, own])],
  ['a record that names its neighbour', false, (own, other, isFaulty) => ({ text: isFaulty ? null : own, other })],
])('own-values fails on %s: %s', async (_, fails, bodyOf) => {
  const texts = [''];
  const { failures } = await runOf(
    { write: 'POST /notes {"text": {value}}', read: 'GET /notes/{write.id}' },
    ({ path, body }, isFaulty) => {
      if (body !== undefined) return [201, { id: texts.push(JSON.parse(body.text).text) - 1 }];
      const id = Number(path.split('/')[2]);
      return [200, bodyOf(texts[id]!, texts[id - 1]!, isFaulty)];
    },
  );

  expect(failures).toEqual(fails ? [expect.stringMatching(/^own-values: \d+ of/)] : []);
});

test.each<[string, boolean, (old: string, now: string, isFaulty: boolean) => Reply]>([
  ['a lagging replica', true, (old, now, isFaulty) => [200, { text: isFaulty ? old : now }]],
  ['a long stale body', true, (old, now, isFaulty) => [200, ['word '.repeat(999), isFaulty ? old : now]]],
  ['the new value', false, (_, now) => [200, { now }]],
  ['both values', false, (old, now) => [200, { old, now }]],
  ['a get-and-set', false, (old) => [200, { old }]],
  ['a get-and-set that repeats its call', false, (old, now, isFaulty) => [200, { old: isFaulty ? now : old }]],
  ['a change that is only queued', false, (old, now, isFaulty) => [202, { text: isFaulty ? old : now }]],
])('fresh-responses warns of %s: %s', async (_, warns, replyOf) => {
  const texts = new Map<string, string>();
  const description = { write: 'PUT /{key} {value}', read: 'GET /{key}', services: {} };
  const { failures } = await runOf(description, ({ path, body }, isFaulty) => {
    const old = texts.get(path);
    if (body === undefined) return old === undefined ? [404] : [200, { text: old }];
    texts.set(path, body.text);
    return old === undefined ? [201] : replyOf(old, body.text, isFaulty);
  });

  expect(failures).toEqual(warns ? [expect.stringMatching(/^fresh-responses: \d+ of/)] : []);
});
