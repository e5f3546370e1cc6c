import type { Application } from '@qflow/systems';
import { expect, test } from 'vitest';
import { receiver } from '../../testing/actors.ts';
import { simulate } from '../../testing/simulate.ts';
import { detectRedelivery } from './webhooks.ts';

const application = { requests: { redelivered: ['PUT /events/*'] } } as Application;

test.each([
  ['PUT /events/*', ['authorization'], 'declared'],
  ['POST /webhooks/bank', [], 'suspected'],
  ['POST /billing', ['Stripe-Signature'], 'suspected'],
  ['POST /repos/*/hooks', ['authorization'], undefined],
  ['DELETE /webhooks/*', [], undefined],
  ['POST /hookahs', [], undefined],
])('%s with %j is %s', (name, headers, redelivery) => {
  expect(detectRedelivery(application, [name], headers)).toBe(redelivery);
});

test('a name that matches no request gets a warning', async () => {
  const told: string[] = [];
  await simulate('races', receiver(false, ['POST /hooks/*', 'POST /hoks/*']), { tell: (line) => told.push(line) });

  expect(told.filter((line) => line.includes('redelivered'))).toEqual([expect.stringContaining('/hoks/')]);
});
