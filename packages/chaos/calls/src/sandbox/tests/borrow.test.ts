import { expect, test } from 'vitest';
import type { Probe } from '../../model/observation.ts';
import { borrowed } from './borrow.ts';

const probe = (template: string, params: object, body: string, headers: object, url = '/') =>
  ({ route: { template, params }, invocation: { method: 'POST', url, headers, body: Buffer.from(body) } }) as Probe;

const own = probe('/shops/{shop}/cards/{card_id}/spend', { shop: 'a b', card_id: '7' }, '{"cents":1,"userId":2}', {
  authorization: 'own',
  'content-type': 'application/json',
  'idempotency-key': 'own',
});

test('a borrowed request gets the item and the login of this test, and keeps its own input', () => {
  const headers = { authorization: 'old', 'idempotency-key': 'old' };
  const donor = probe(
    '/shops/{shop}/cards/{pk}',
    { shop: 'x', pk: '1' },
    '{"cents":9,"userId":1,"card_id":1}',
    headers,
    '/?a=1',
  );

  const { invocation: request } = borrowed(donor, own);

  expect(request).toMatchObject({
    url: '/shops/a%20b/cards/7?a=1',
    headers: { authorization: 'own', 'idempotency-key': 'old' },
  });
  expect(JSON.parse(String(request.body))).toEqual({ cents: 9, userId: 2, card_id: 7 });
});

test('a form stays a form', () => {
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };

  const { invocation: request } = borrowed(probe('/block', {}, 'card_id=100&why=lost', headers), own);

  expect(String(request.body)).toBe('card_id=7&why=lost');
  expect(request.headers).toMatchObject({ ...headers, 'content-length': '18' });
});
