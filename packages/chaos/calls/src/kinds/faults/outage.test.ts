import { expect, test } from 'vitest';
import { retried, simulate } from '../../testing/simulate.ts';
import type { Request } from '../../testing/simulated-application.ts';

const write = ({ db, value }: Request) => db.insert('lines', { id: value }).then(() => 200);

test('only an outage shows an error that is swallowed after a retry', async () => {
  const { rules, cases } = await simulate('calls', {
    spend: (request) => retried(() => write(request)).catch(() => 200),
  });

  expect(rules).toEqual(['incomplete']);
  expect(cases.filter(({ outcome }) => outcome === 'failed')).toMatchObject([{ fault: 'outage' }]);
});

test('its twin reports the error, and passes', async () => {
  expect((await simulate('calls', { spend: (request) => retried(() => write(request)) })).rules).toEqual([]);
});

test('an outage ends for a client that tries for ever', async () => {
  const spend = (request: Request): Promise<number> => write(request).catch(() => spend(request));

  expect((await simulate('calls', { spend })).rules).toEqual([]);
});
