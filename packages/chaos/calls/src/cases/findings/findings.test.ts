import { expect, test } from 'vitest';
import { charge, type Suite, simulate } from '../../testing/simulate.ts';
import type { Handler, Program, Request } from '../../testing/simulated-application.ts';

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

test('a doubled row gets no advice to lock it', async () => {
  const found = await findingsOf('races', async ({ db, id }) => {
    if (!(await db.list('bonuses')).some(({ card }) => card === id)) await db.insert('bonuses', { card: id });
  });

  expect(found).toMatchObject([{ cure: expect.stringContaining('Add a unique constraint') }]);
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
