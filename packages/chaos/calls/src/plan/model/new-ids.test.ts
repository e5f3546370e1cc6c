import { expect, test } from 'vitest';
import { idsIn, withNewIds } from './new-ids.ts';

const idsOf = (id: number, token: string, job: string) =>
  idsIn({
    headers: { location: `/jobs/${job}` },
    body: Buffer.from(JSON.stringify({ order: { id, size: 1 }, token })),
  });
const renamed = (url: string, body = '', headers = {}) =>
  withNewIds(
    { method: 'POST', url, headers, body: Buffer.from(body) },
    idsOf(1, 'old-token', 'a7'),
    idsOf(25, 'new-token', 'b8'),
  );

test.each([
  ['/users/1/orders/1/pay?page=1', '/users/1/orders/25/pay?page=1'],
  ['/pay?order_id=1&count=1', '/pay?order_id=25&count=1'],
  ['/jobs/a7', '/jobs/b8'],
  ['/orders/11', '/orders/11'],
])('%s becomes %s', (url, expected) => {
  expect(renamed(url).url).toBe(expected);
});

test('a body and a token follow, and an equal amount stays', () => {
  const { body, headers } = renamed('/pay', '{"orderId": 1,"cents":1}', {
    'content-length': '24',
    authorization: 'Bearer old-token',
  });

  expect([String(body), headers]).toEqual([
    '{"orderId": 25,"cents":1}',
    { 'content-length': '25', authorization: 'Bearer new-token' },
  ]);
});
