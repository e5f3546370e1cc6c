import { type CaseFinding, lackingDamage } from '@qflow/core';
import { expect, test } from 'vitest';
import { charge, type Suite, simulate } from '../testing/simulate.ts';
import type { Handler, Program, Request } from '../testing/simulated-application.ts';

async function findingsOf(suite: Suite, spend: Handler, more: Partial<Program> = {}) {
  const { findings } = await simulate(suite, {
    spend,
    card: ({ db }) => db.insert('cards', { cents: 100, points: 100 }),
    ...more,
  });
  return [...new Map(findings.map((one) => [one.id, one])).values()];
}

async function lower({ db, id }: Request, column: string): Promise<undefined> {
  const card = (await db.select('cards', id))!;
  await db.update('cards', id, () => ({ [column]: card[column] - 10 }));
}

test('a lost update is one finding, whose stored id survives other calls and tables', async () => {
  const plain = await findingsOf('races', (request) => lower(request, 'cents'));
  const grown = await findingsOf('races', async (request) => {
    await request.db.list('settings');
    await lower(request, 'cents');
    await request.db.insert('lines', { note: request.value });
  });

  expect(plain).toMatchObject([{ title: 'spend loses a concurrent update of cards.cents', consequence: 'data' }]);
  expect(plain[0]!.id).toMatchInlineSnapshot(`"serial-order-7f425b64"`);
  expect(grown.map(({ id }) => id)).toEqual([plain[0]!.id]);
});

test('two lost updates in one row are two findings', async () => {
  const found = await findingsOf('races', (request) => lower(request, 'cents').then(() => lower(request, 'points')));

  expect(found.map(({ title }) => title!.split(' ').at(-1))).toEqual(['cards.cents', 'cards.points']);
});

const torn: Handler = async (request) =>
  void (await charge(request).then(() => request.db.insert('lines', { card: request.id })));

test('every kind of fault between two commits shows the same finding', async () => {
  expect(await findingsOf('calls', torn)).toMatchObject([{ consequence: 'data', cases: { length: 5 } }]);
});

test('a breach of the invariant does not end the search for the next', async () => {
  const spend: Handler = async ({ db, id }) => {
    for (const table of ['debits', 'credits', 'receipts']) await db.insert(table, { card: id });
    return 200;
  };
  const found = await findingsOf('calls', spend, {
    invariant: ({ rows }) => [...rows.values()].filter(({ card }) => card !== undefined).length % 3 === 0,
  });

  expect(found.filter(({ cause }) => cause.startsWith('invariant'))).toHaveLength(2);
});

const damageIn = (found: readonly CaseFinding[]) => found.flatMap(({ damage }) => damage!);

test('two debits from one old balance are no right data, although they leave the state of one', async () => {
  const spendOnce =
    (change: object): Handler =>
    async ({ db, id }) => {
      if ((await db.select('cards', id))!.isSpent) return 409;
      await db.update('cards', id, () => ({ isSpent: true, ...change }));
      return 200;
    };
  const [marked, debited] = [
    await findingsOf('races', spendOnce({})),
    await findingsOf('races', spendOnce({ cents: 40 })),
  ];

  expect(marked).toMatchObject([{ title: expect.stringContaining('the data is right') }]);
  expect(debited).toMatchObject([{ consequence: 'data' }]);
  expect(lackingDamage(damageIn(debited), damageIn(marked))).toMatchObject([{ kind: 'lost write', table: 'cards' }]);
});

test('known copies in a cache that a failed request leaves or lacks do not cover half of its data', async () => {
  const logged =
    (work: Handler): Handler =>
    (request) =>
      request.db
        .set(`begun:${request.id}`, 'yes')
        .then(() => work(request))
        .then(() => request.db.set(`done:${request.id}`, 'yes'));
  const known = await findingsOf(
    'calls',
    logged((request) => request.db.transaction(() => torn(request))),
  );

  expect(lackingDamage(damageIn(await findingsOf('calls', logged(torn))), damageIn(known))).toMatchObject([
    { endpoint: 'spend', trigger: 'fault', kind: 'partial write', table: 'cards', columns: ['cents'] },
  ]);
});

test('each way to lose a job is a finding of its own, with the state in which it stays', async () => {
  const spend: Handler = async ({ db, id, later }) => {
    await db.update('cards', id, () => ({ state: 'pending' }));
    if (await db.list('queues').catch(() => undefined))
      later(20, async (own) => {
        for (const state of ['processing', 'done']) await own.update('cards', id, () => ({ state }));
      });
  };
  const found = await findingsOf('calls', spend, {
    keys: { restarts: false },
    operation: { becomes: { state: 'done' } },
  });
  const lost = found.filter(({ cause }) => cause.startsWith('lost-job'));

  expect(
    lost
      .map(({ damage }) => damage!.flatMap(({ kind, state, table }) => (table ? [] : (state ?? kind))).join(': '))
      .sort(),
  ).toEqual([
    'job lost by its request: pending',
    'job lost by its worker: pending',
    'job lost by its worker: processing',
  ]);
  expect(new Set(lost.map(({ title }) => title)).size).toBe(3);
});
