import * as fc from 'fast-check';
import { beforeEach, describe, expect, test } from 'vitest';
import { Misses } from '../misses.ts';
import type { Rule, Stub } from '../rules.ts';
import { type Answer, CALL_HEADER, type Call, jsonAnswer } from './call.ts';
import { idLike } from './fresh.ts';
import { Provider } from './provider.ts';

const CHARGE = 'ch_3MmlLrLkdIwHu7ix0snN0B15';
const recorded: Rule = { key: 'pay.test', host: 'pay.test', records: true };
const stubbed = (stub: Partial<Stub> = {}): Rule => ({
  ...recorded,
  records: false,
  stubs: [{ method: '*', path: '*', status: 200, headers: {}, ...stub }],
});

function callOf(line: string, headers = {}): Call {
  const [method = '', target = '', body = ''] = line.split(' ');
  const type = { 'content-type': 'application/x-www-form-urlencoded' };
  return {
    method,
    target,
    url: new URL(`https://pay.test${target}`),
    headers: { ...type, ...headers },
    body: Buffer.from(body),
  };
}

let [misses, provider]: [Misses, Provider] = [] as never;
beforeEach(() => {
  misses = new Misses();
  provider = new Provider(misses);
});
const record = (line: string, body: object, status = 200) => provider.learn(callOf(line), jsonAnswer(status, body));
const parsed = ({ status, body }: Answer) => ({ ...JSON.parse(Buffer.from(body, 'latin1').toString()), code: status });
const send = (line: string, rule = recorded, headers = {}) => parsed(provider.answer(callOf(line, headers), rule));
const causes = () => misses.since(0).map(({ cause }) => cause);

describe('a replayed write', () => {
  test('gets fresh ids wherever they stand, and the values of its own request', () => {
    const answer = {
      id: CHARGE,
      url: `/r/${CHARGE}`,
      fee: { id: 'txn_1032HU2eZvKYlo2C' },
      amount: 500,
      limit: 500,
      meta: { name: 'Ann' },
    };
    record('POST /charges amount=500&meta[name]=Ann', answer);

    const [one, other] = [1, 2].map(() => send('POST /charges amount=7&meta[name]=Zo%C3%AB%22'));

    expect(one).toMatchObject({ url: `/r/${one.id}`, amount: 7, limit: 500, meta: { name: 'Zoë"' } });
    expect(new Set([answer, one, other].flatMap(({ id, fee }) => [id, fee.id])).size).toBe(6);
  });

  test('keeps the id of the account, and that of the resource which it changes', () => {
    const account = 'acct_1032D82eZvKYlo2C';
    record('POST /charges n=1', { id: CHARGE, account });
    record('POST /charges n=2', { id: idLike(CHARGE), account });
    record(`POST /charges/${CHARGE}/capture`, { id: CHARGE });

    const made = send('POST /charges n=1');

    expect([made.account, send(`POST /charges/${made.id}/capture`).id]).toEqual([account, made.id]);
  });

  test.each([
    [`POST /charges/${CHARGE}/capture`, ['repeated']],
    [`POST /charges/${CHARGE}`, []],
    ['POST /charges', []],
  ])('that comes twice, as %s, has the misses %j', (line, expected) => {
    record(line, { id: CHARGE });

    for (const key of ['a', 'a', 'b']) send(line, recorded, { 'idempotency-key': key });

    expect([causes(), misses.count]).toEqual([expected, expected.length]);
  });

  test('gets a fresh number, also in its location', () => {
    provider.learn(callOf('POST /labels'), {
      status: 201,
      headers: { location: '/v1/labels/1' },
      body: '{"id": 1, "pages": 1}',
    });

    const answer = provider.answer(callOf('POST /labels'), recorded);

    const { id, pages } = parsed(answer);
    expect([id > 1, pages, answer.headers.location]).toEqual([true, 1, `/v1/labels/${id}`]);
  });

  test('gets the answer of its own operation, in XML too', () => {
    const id = '5fea7756-0ea4-451a-a703-a558b933e274';
    provider.learn(callOf('POST / Action=Send'), {
      status: 200,
      headers: {},
      body: `<R><MessageId>${id}</MessageId></R>`,
    });

    expect(provider.answer(callOf('POST / Action=Send'), recorded).body).toMatch(
      /^<R><MessageId>5fea.{20}(?!a558b933e274).{12}</,
    );
    expect(send('POST / Action=Purge').code).toBe(501);
  });

  test('is declined as the most alike recording, or as the next one after its checkpoint', () => {
    record('POST /charges card=bad', {}, 402);
    record('POST /charges card=good', {}, 200);
    record('POST /charges card=good', {}, 429);
    provider.memory.position = 1;

    expect(['bad', 'good'].map((card) => send(`POST /charges card=${card}`).code)).toEqual([402, 200]);
  });

  test('is a miss without a recording, and its name has no id', () => {
    expect(send(`POST /charges/${CHARGE}/refund`).code).toBe(501);
    expect(misses.since(0)).toMatchObject([{ cause: 'unanswered', call: 'POST /charges/{id}/refund' }]);
  });

  test('never gets the id that was recorded', async () => {
    const ids = fc.oneof(fc.uuid(), fc.nat().map(String), fc.stringMatching(/^([a-z]{2}_)?[A-Za-z\d]{1,30}$/));
    await fc.assert(fc.property(ids, (id) => idLike(id) !== id));
  });
});

describe.each([
  ['a header', '', { 'idempotency-key': 'k' }],
  ["PayPal's header", '', { 'paypal-request-id': 'k' }],
  ['a field', '&idempotency_key=k', {}],
])('an idempotency key in %s', (_, field, headers) => {
  const charge = (fields: string) => send(`POST /charges ${fields}${field}`, stubbed(), headers);

  test('gives the first answer again, and refuses other parameters', () => {
    expect(charge('a=1&b=2')).toEqual(charge('b=2&a=1'));
    expect(charge('a=1&b=3')).toMatchObject({ code: 400, error: { type: 'idempotency_error' } });
  });

  test('is refused while its first request is under way, and gives that answer afterwards', () => {
    provider.memory.underWay.add('first');
    const first = send(`POST /charges a=1${field}`, stubbed(), { ...headers, [CALL_HEADER]: 'first' });
    expect(charge('a=1')).toMatchObject({ code: 409, error: { code: 'idempotency_key_in_use' } });

    provider.memory.underWay.clear();

    expect(charge('a=1')).toEqual(first);
  });

  test.each([
    [402, 402],
    [404, 404],
    [500, 500],
    [400, 200],
    [401, 200],
    [429, 200],
    [503, 200],
  ])('that first got %i then gets %i', (status, next) => {
    send(`POST /charges a=1${field}`, stubbed({ status }), headers);

    expect(charge('a=1').code).toBe(next);
  });

  test('has no effect on a deletion', () => {
    const { id } = charge('a=1');

    expect(send(`DELETE /charges/${id} a=1${field}`, stubbed(), headers).code).toBe(200);
    expect(send(`GET /charges/${id}`, stubbed(), headers).code).toBe(404);
  });

  test('is free again after a rewind', () => {
    charge('a=1');

    provider.memory.restore(provider.memory.changes().map((one) => ({ ...one, after: one.before })));

    expect(charge('a=2').code).toBe(200);
  });
});

test.each([
  ['{"idempotency_key":"k"}', 1],
  ['{"ClientToken":"k"}', 1],
  ['metadata[idempotency_key]=k', 2],
  ['metadata.idempotency_key=k', 2],
  ['{"metadata":{"idempotency_key":"k"}}', 2],
  ['{"items":[{"idempotencyKey":"k"}]}', 2],
  ['{"idempotent":true}', 2],
  ['idempotency_key=', 2],
])('two requests with %s make %i charges', (body, count) => {
  const ids = [1, 2].map(() => send(`POST /charges ${body}`, stubbed()).id);

  expect(new Set(ids).size).toBe(count);
});

test('a provider that runs a request again after a 500 has that answer recorded', () => {
  record('POST /charges idempotency_key=k', {}, 500);
  record('POST /charges idempotency_key=k', { id: CHARGE });

  expect(send('POST /charges idempotency_key=k')).toEqual({ code: 200, id: CHARGE });
});

describe('a replayed read after a write', () => {
  beforeEach(() => {
    record('POST /charges', { id: CHARGE });
    for (const line of ['GET /charges?order=1', 'GET /customers/7', 'POST /token']) record(line, {});
  });

  test.each([
    ['POST /charges', 'GET /charges?order=1', ['stale']],
    ['POST /charges customer=7', 'GET /customers/7', ['stale']],
    ['POST /charges customer=8', 'GET /customers/7', []],
    ['POST /token grant_type=client_credentials', 'GET /charges', []],
  ])('%s, then %s: %j', (write, read, expected) => {
    for (const line of [read, write, read]) send(line);

    expect([causes(), misses.count]).toEqual([expected, expected.length]);
  });

  test('shows the new resource', () => {
    const made = send('POST /charges');

    expect([send(`GET /charges/${made.id}`), causes()]).toEqual([made, []]);
  });
});

describe('a stub', () => {
  test('keeps a resource from its creation to its deletion', () => {
    const { id } = send('POST /labels {"to":"Zoë","kg":1}', stubbed());
    send(`PATCH /labels/${id} {"kg":2}`, stubbed());
    expect(send(`GET /labels/${id}`, stubbed())).toEqual({ code: 200, id, to: 'Zoë', kg: 2 });

    send(`DELETE /labels/${id}`, stubbed());

    expect([send(`GET /labels/${id}`, stubbed()).code, causes()]).toEqual([404, []]);
  });

  test('gives its written answer to its own call alone', () => {
    const rule = stubbed({ method: 'POST', path: '/v1.0/{id}/labels', status: 201, body: { id: 'l_{id}' } });

    expect(send('POST /v1.0/7/labels', rule)).toEqual({ code: 201, id: expect.stringMatching(/^l_[\da-f-]{36}$/) });
    for (const line of ['PUT /v1.0/7/labels', 'POST /v1x0/7/labels', 'POST /v1.0/7/8/labels'])
      expect(send(line, rule).code).toBe(501);
  });
});
