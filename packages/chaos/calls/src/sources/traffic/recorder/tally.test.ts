import { applicationOf, httpSystem } from '@qflow/systems';
import { expect, test } from 'vitest';
import { Tally } from './tally.ts';

test('the masker knows the token of a login as soon as its response has passed', () => {
  const { application } = applicationOf(httpSystem({ start: 'server {port}', traffic: 'manual' }).target)!;
  const token = 'MadeUp7c1f0b9e4d2a6358';

  new Tally(application).see({ status: 200, headers: {}, body: Buffer.from(JSON.stringify({ token })) });

  expect(application.secrets).toContain(token);
});
