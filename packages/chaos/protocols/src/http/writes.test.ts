import { expect, test } from 'vitest';
import { Mirror } from '../state/mirror.ts';
import { recordHttpWrite } from './writes.ts';

/** The rows of two equal requests for account 7, after one for account 6. `call` counts from 1. */
function rowsOf(respond: (account: number, call: number) => unknown, route = 'POST /charges'): number {
  const mirror = new Mirror();
  for (const [at, account] of [6, 7, 7].entries()) {
    const [method = '', target = ''] = route.replace('#', String(account)).split(' ');
    const [request, body] = [JSON.stringify({ account, order: `order-${account}` }), respond(account, at + 1)];
    const response = typeof body === 'string' ? body : JSON.stringify(body);
    recordHttpWrite(mirror, route, at, { method, target, idempotencyKey: null, request, response });
  }
  return mirror.rowsOf(route).size - 1;
}

test.each<[string, (id: number, call: number) => unknown]>([
  ['a counter that equals the account', (id) => ({ id })],
  ['a name in capitals', (id) => ({ ID: `ch_${id}` })],
  ['a reference', (id) => ({ reference: `PAY-${id}`, result: 'authorised', region: 'eu-west-1' })],
  ['a number', (id) => ({ receipt: 100 + id })],
  [
    'an id among details of the response',
    (id, call) => ({ request_id: `r${call}`, charge_id: id, created: 1_800_000_000 + call, replayed: call > 2 }),
  ],
  ['an id behind a constant one', (id) => ({ merchant_id: 'm1', payment: { code: `p${id}` } })],
  ['a request of a payment', (id, call) => ({ shop_id: 's1', payment_request_id: `p${id}`, trace_id: `t${call}` })],
  ['an id beside that of an API', (id, call) => ({ charge_id: `c${id}`, gateway_request_id: `r${call}` })],
  ['an id beyond a double', (id) => `{"id": 900719925474099300${id}}`],
  ['XML', (id) => `<Sent><MessageId>m-${id}</MessageId></Sent>`],
  ['plain text', (id) => `ch_${id}\n`],
])('%s counts once where it is the same, and twice where it is new', (_, respond) => {
  expect([rowsOf(respond), rowsOf((_, call) => respond(call, call))]).toEqual([1, 2]);
});

test.each<[string, (account: number) => unknown]>([
  ['no body', () => ''],
  ['a constant', () => ({ ok: true })],
  ['a constant id', () => ({ id: 'ch_1' })],
  ['an echo', (account) => ({ account, order: `order-${account}` })],
  ['the echo of a header', (account) => ({ request_id: `r${account}`, client_request_id: `c${account}` })],
  ['an echo under other names', (account) => ({ accountId: account, id: `order-${account}` })],
  ['an amount and a time', (account) => ({ fee: account * 30, at: `2030-01-0${account}T10:00:00Z` })],
])('%s counts twice', (_, respond) => {
  expect(rowsOf(respond)).toBe(2);
});

test('an update counts once unless the resource changes again', () => {
  expect(rowsOf((id) => ({ id, plan: 'gold' }), 'PATCH /accounts/#')).toBe(1);
  expect(rowsOf((id, call) => ({ id, cents: call * 10 }), 'PATCH /accounts/#')).toBe(2);
  expect(rowsOf(() => '', 'PUT /accounts/#')).toBe(1);
});

test.each([
  ['an update', '/v1/customers/cus_1', 'name=Ann', '{"id":"cus_1"}', 1],
  ['an update with a clipped response', '/v1/customers/cus_1?a=1', 'name=Ann', '{"id": "cus_1", "addr', 1],
  ['a charge', '/v1/customers/cus_1/charges', 'amount=5', '{"id":"ch_1"}', 2],
  ['a request for a token', '/token', 'grant_type=client_credentials', '{}', 0],
])('%s at a stand-in, sent with two keys', (_, target, request, response, rows) => {
  const mirror = new Mirror();

  for (const serial of [1, 2])
    recordHttpWrite(mirror, 'call', serial, {
      method: 'POST',
      target,
      request,
      response,
      idempotencyKey: `${serial}`,
      isOfStandIn: true,
    });

  expect(mirror.rowsOf('call').size).toBe(rows);
});

/** Enters calls to a stand-in, each as its shape, its path, its request and its response. The user has declared one undo and one key. */
function mirrorAfter(...calls: readonly (readonly [string, string, string, string])[]): Mirror {
  const mirror = new Mirror();
  for (const [serial, [shape, target, request, response]] of calls.entries()) {
    const method = shape.split(' ')[0]!;
    recordHttpWrite(
      mirror,
      shape,
      serial,
      {
        method,
        target,
        request,
        response,
        idempotencyKey: '',
        isOfStandIn: true,
      },
      { undoCalls: ['POST pay.test/credit_notes'], idempotencyFields: ['reference'] },
    );
  }
  return mirror;
}

test.each([
  ['idempotency_key=k', 1],
  ['{"idempotency_key":"k"}', 1],
  ['metadata%5Bidempotency_key%5D=k', 2],
  ['{"metadata":{"idempotency_key":"k"}}', 2],
  ['amount=5', 2],
  ['{"reference":"order-7"}', 1],
])('two requests with %s, an empty header and a constant answer are %i rows', (request, rows) => {
  const charge = ['POST pay.test/charges', '/charges', request, '{"ok":true}'] as const;

  expect(mirrorAfter(charge, charge).rowsOf('POST pay.test/charges').size).toBe(rows);
});

test.each([
  ['ch_1', 'POST pay.test/refunds', '/refunds', 'charge=ch_1', true],
  ['ch_1', 'POST pay.test/refunds', '/refunds', '{"payment":{"id":"ch_1"}}', true],
  ['ch_1', 'POST pay.test/charges/#/cancel', '/charges/ch_1/cancel', '', true],
  ['ch_1', 'DELETE pay.test/charges/#', '/charges/ch_1', '', true],
  ['7', 'POST pay.test/refunds', '/refunds', 'charge_id=7', true],
  ['7', 'POST pay.test/refunds', '/refunds', 'charge_id=6&amount=7', false],
  ['7', 'DELETE pay.test/carts/#', '/carts/7', '', false],
  ['ch_1', 'POST pay.test/refunds', '/refunds', 'charge=ch_2', false],
  ['ch_1', 'POST pay.test/credit_notes', '/credit_notes', 'charge=ch_1', true],
  ['ch_1', 'POST pay.test/credit_notes', '/credit_notes', 'charge=ch_2', false],
  ['ch_1', 'POST pay.test/notes', '/notes', 'charge=ch_1', false],
  ['ch_1', 'POST alerts.test/refunds', '/refunds', 'charge=ch_1', false],
])('the charge %s, then %s at %s with "%s", then its replay: undone is %s', (id, shape, target, request, isUndone) => {
  const charge = ['POST pay.test/charges', '/charges', 'idempotency_key=k', `{"id":"${id}"}`] as const;

  const rows = mirrorAfter(charge, [shape, target, request, '{}'], charge).changes();

  expect(rows.map(({ undoneBy }) => undoneBy)).toEqual([isUndone ? shape : undefined, undefined]);
});
