import { expect, test } from 'vitest';
import { charge, retried, simulate } from '../testing/simulate.ts';
import type { Handler } from '../testing/simulated-application.ts';

const repeats: Handler = async ({ db, value }) =>
  void (await retried(() => db.create('/charges', { reference: value })));

const releases: Handler = async (request) => {
  const id = await request.db.create('/charges', { cents: 10 });
  await charge(request).catch(async (thrown) => {
    await request.db.create('/releases', { charge_id: id });
    throw thrown;
  });
  return 200;
};

test.each([
  ['idempotencyFields: [THAT_FIELD]', repeats, { idempotencyFields: ['reference'] }],
  ['undoCalls: [POST /releases]', releases, { undoCalls: ['POST /releases'] }],
])('a call counts, and its finding tells of %s, which ends that finding', async (line, spend, keys) => {
  const { findings } = await simulate('calls', { spend });
  const declared = await simulate('calls', { spend, keys });
  const advised = findings.filter(({ excuse }) => excuse?.includes(line)).map(({ id }) => id);

  expect(advised).not.toEqual([]);
  expect(declared.findings.filter(({ id, excuse }) => advised.includes(id) || excuse?.includes(line))).toEqual([]);
});
