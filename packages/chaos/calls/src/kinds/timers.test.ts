import { describe, expect, test } from 'vitest';
import { interval, loop } from '../testing/actors.ts';
import { charge, simulate } from '../testing/simulate.ts';
import type { Handler, Program } from '../testing/simulated-application.ts';
import type { Session } from '../testing/simulated-session.ts';

const enqueue: Handler = async ({ db, id, value }) => void (await db.insert('lines', { card: id, value }));

/** Books each line once, however many run it at a time. */
async function book(db: Session): Promise<void> {
  for (
    let line = await db.find('lines', ({ isBooked }) => !isBooked);
    line;
    line = await db.find('lines', ({ isBooked }) => !isBooked)
  ) {
    const { id, card } = line;
    await db.transaction(
      async () =>
        (await db.update('lines', id, ({ isBooked }) => !isBooked && { isBooked: true })) && charge({ db, id: card }),
    );
  }
}

/** `spend` reserves a card, a timer lets that expire after three ticks, and `cancel` ends it before. */
function expiring(bug: boolean): Program {
  let ticks = 0;
  const dueAt = new Map<number, number>();
  return {
    operations: { cancel: { write: 'POST /cards/{card.id}/cancel {"of": {spend.value}}', refused: 409 } },
    async spend({ db, id }) {
      if (!dueAt.has(id)) dueAt.set(id, ticks + 3);
      return (await db.update('cards', id, ({ state }) => !state && { state: 'open' })) ? 200 : 409;
    },
    cancel: async ({ db, id }) =>
      (await db.update('cards', id, ({ state }) => state === 'open' && { state: 'ended' })) ? 200 : 409,
    boot: loop(async (db) => {
      ticks += 1;
      const card = await db.find('cards', ({ id, state }) => state === 'open' && dueAt.get(id)! <= ticks);
      if (card) await db.update('cards', card.id, ({ state }) => (bug || state === 'open') && { state: 'expired' });
    }),
  };
}

const sound: Record<string, Program> = {
  'ticks that overlap, and claim their work': { spend: enqueue, boot: interval(book) },
  'a timer that is slower than the first listening': { spend: enqueue, boot: loop(book, 2_000) },
  'a pause after each error': {
    spend: enqueue,
    boot: (process) => loop((db) => book(db).catch(() => process.sleep(3_000)))(process),
  },
  'an outbox with idempotency keys': {
    spend: enqueue,
    boot: interval(async (db) => {
      const line = await db.find('lines', () => true);
      if (line) await db.post('/charges', String(line.id)).then(() => db.delete('lines', line.id));
    }),
  },
  'a total that each tick counts anew, beside a heartbeat': {
    spend: enqueue,
    boot: (process) =>
      Promise.all([
        loop((db) => db.list('lines').then(({ length }) => db.update('totals', 1, () => ({ length }))), 300)(process),
        loop((db) => db.insert('beats'), 500)(process),
      ]),
  },
  'a count in the row of the request, which each tick writes': {
    spend: async (request) => void (await charge(request)),
    boot: loop((db) => db.updateAll('cards', ({ cents }) => ({ spent: 100 - cents })), 500),
  },
  'an expiry': expiring(false),
  'the end of a reservation before its expiry': { ...expiring(false), tested: 'cancel' },
};

describe.each(['races', 'calls'] as const)('%s', (suite) => {
  test.each(Object.entries(sound))('finds nothing in %s', async (_, program) => {
    const { rules, findings } = await simulate(suite, program);

    expect(rules, findings.map(({ summary }) => summary).join('\n')).toEqual([]);
  });
});

test('an expiry that overwrites a request fails', async () => {
  expect((await simulate('races', expiring(true))).rules).toContain('no-serial-order');
});

test('a cursor that passes an uncommitted row fails', async () => {
  let [now, since] = [0, 0];
  const { rules } = await simulate('races', {
    spend: ({ db, id }) => db.transaction(() => db.insert('lines', { card: id, at: now }).then(() => 200)),
    boot: loop(async (db) => {
      now += 1;
      for (const { card } of (await db.list('lines')).filter(({ at }) => at >= since && at < now))
        await charge({ db, id: card });
      since = now;
    }),
  });

  expect(rules).toContain('no-serial-order');
});

describe('a timer that reads and writes in every tick', () => {
  const settling = (timer: typeof loop, clears: boolean): Program => ({
    spend: async ({ db }) => void (await db.update('till', 1, ({ due = 0 }) => ({ due: due + 10 }))),
    boot: timer(async (db) => {
      const { due = 0 } = (await db.list('till'))[0] ?? {};
      await db.update('till', 1, (now) => ({ paid: (now.paid ?? 0) + due, due: clears ? 0 : (now.due ?? 0) - due }));
    }),
  });

  test.each([
    ['fails where it clears more than it has read', settling(loop, true), 'no-serial-order'],
    ['fails where its ticks overlap', settling(interval, true), 'overlapping-jobs'],
  ])('%s', async (_, program, rule) => {
    expect((await simulate('races', program)).rules).toContain(rule);
  });

  test('passes otherwise', async () => {
    expect((await simulate('races', settling(loop, false))).rules).toEqual([]);
  });
});
