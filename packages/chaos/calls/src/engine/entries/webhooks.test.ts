import type { Application } from '@qflow/systems';
import { expect, test } from 'vitest';
import { receiver } from '../../testing/actors.ts';
import { simulate } from '../../testing/simulate.ts';
import { detectRedelivery, partsOfRequest } from './webhooks.ts';

const application = { requests: { redelivered: ['PUT /events/*'] } } as Application;

test.each([
  ['PUT /events/*', ['authorization'], '', 'declared'],
  ['POST /webhooks/bank', [], '{"id": "evt_1", "type": "paid"}', 'suspected'],
  ['POST /paypal/ipn', [], 'txn_id=1&payment_status=Completed', 'suspected'],
  ['POST /billing', ['Stripe-Signature'], '', 'suspected'],
  ['POST /hooks', [], '{"label": "search", "url": "http://search.test"}', undefined],
  ['POST /callbacks', [], '{"phone": "555", "customer_id": 7, "topic": {"id": 1}}', undefined],
  ['POST /tickets', [], '{"event_id": 7}', undefined],
  ['POST /repos/*/hooks', ['authorization'], '{"id": 1}', undefined],
  ['DELETE /webhooks/*', [], '{"id": 1}', undefined],
  ['POST /hookahs', [], '{"id": 1}', undefined],
])('%s with %j and the body %s is %s', (name, names, body, redelivery) => {
  const headers = Object.fromEntries(names.map((header) => [header, 'any']));
  const parts = partsOfRequest({ method: '', url: '', headers, body: Buffer.from(body) });

  expect(detectRedelivery(application, [name], parts)).toBe(redelivery);
});

test('a name that matches no request gets a warning', async () => {
  const told: string[] = [];
  await simulate('races', receiver(false, ['POST /hooks/*', 'POST /hoks/*']), { tell: (line) => told.push(line) });

  expect(told.filter((line) => line.includes('redelivered'))).toEqual([expect.stringContaining('/hoks/')]);
});
