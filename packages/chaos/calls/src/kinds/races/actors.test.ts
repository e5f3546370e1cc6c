import { caseEvents, type LeftOut, valuesOfEvents } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { cancellable, flagged, loop } from '../../testing/actors.ts';
import { charge, retried, type Suite, simulate } from '../../testing/simulate.ts';
import type { Program } from '../../testing/simulated-application.ts';

const kinds: Record<string, readonly [Suite, rule: string, (bug: boolean) => Program]> = {
  'a cancellation that loses against the claim of its job': [
    'races',
    'no-serial-order',
    (bug) => cancellable(bug ? 'ignores-claim' : undefined),
  ],
  'a job that overwrites its cancellation': [
    'races',
    'no-serial-order',
    (bug) => cancellable(bug ? 'overwrites' : undefined),
  ],
  'a job that overwrites a part of its cancellation': [
    'races',
    'no-serial-order',
    (bug) => ({
      ...cancellable(bug ? 'overwrites' : undefined),
      async cancel({ db, id }) {
        const change = { status: 'cancelled', cancelledBy: 'owner' };
        return (await db.update('cards', id, ({ status }) => ['queued', 'running'].includes(status) && change))
          ? 200
          : 409;
      },
    }),
  ],
  'a check that only the same ids in another order get past': [
    'races',
    'both-accepted',
    (bug) => ({
      operation: { write: 'POST /cards/{card.id}/spend {"on": ["tea", "rye"]}' },
      spend: ({ db, id, text }) =>
        db.transaction(async () => {
          const keys = text.match(/tea|rye/g)!.map((name) => `${name}${id}`);
          await db.lock(bug ? keys[0]! : id);
          for (const key of keys) if (await db.select('orders', key)) return 409;
          await db.insert('orders', { id: keys[0] });
          return 200;
        }),
    }),
  ],
  'a job whose check precedes the response': [
    'races',
    'no-serial-order',
    (bug) => ({
      ...cancellable(undefined),
      async spend({ db, id, later, sleep }) {
        if (!(await db.update('cards', id, ({ status }) => !status && { status: 'queued' }))) return 409;
        later(0, async (job) => {
          if ((await job.select('cards', id))!.status !== 'queued') return;
          await sleep(50);
          await job.update('cards', id, ({ status }) => (bug || status === 'queued') && { status: 'done' });
        });
        return sleep(5).then(() => 200);
      },
    }),
  ],
  'two jobs that lose an update': [
    'races',
    'no-serial-order',
    (bug) => ({
      async spend({ db, id, later }) {
        await charge({ db, id });
        later(20, async (job) => {
          await job.insert('claims');
          const seen = await job.select('points', id);
          await job.update('points', id, (row) => ({ count: ((bug ? seen : row)?.count ?? 0) + 1 }));
        });
      },
    }),
  ],
  'a timer that removes the rows of an unfinished request': [
    'races',
    'no-serial-order',
    (bug) => ({
      async spend({ db }) {
        const work = async () =>
          db.update('files', (await db.insert('files', { size: 1 }))!.id, ({ size }) => size && { isUsed: true });
        await (bug ? work() : db.transaction(work));
      },
      boot: loop(async (db) => {
        const unused = await db.find('files', ({ isUsed }) => !isUsed);
        if (unused !== undefined) await db.delete('files', unused.id);
      }),
    }),
  ],
  'a timer that reads all rows, and clears more than it has read': [
    'races',
    'no-serial-order',
    (bug) => ({
      spend: async ({ db, id }) => void (await db.update('cards', id, ({ due = 0 }) => ({ due: due + 10 }))),
      boot: loop(async (db) => {
        for (const { id, due } of (await db.list('cards')).filter((card) => card.due > 0))
          await db
            .procedure('cards', id, (now) => ({ cents: now.cents - due, due: bug ? 0 : now.due - due }))
            .then(() => db.set('last', 1, 'EX'));
      }),
    }),
  ],
  'a timer that ends at its first error': [
    'calls',
    'stuck-timer',
    (bug) => ({
      spend: async (request) => void (await charge(request)),
      async boot({ connect, sleep }) {
        for (;;)
          await sleep(200).then(() =>
            connect()
              .find('cards', () => false)
              .catch((error) => bug && Promise.reject(error)),
          );
      },
    }),
  ],
  'the flag of a timer that is slower than the first listening': ['calls', 'stuck-timer', (bug) => flagged(bug, 3_000)],
  'a job with the same call as its request': [
    'calls',
    'lost-job',
    (bug) => ({
      keys: { restarts: false },
      operation: { retried: true },
      async spend({ db, id, later }) {
        await db.update('cards', id, () => ({ status: 'queued' }));
        later(200, (job) => {
          const finish = () => job.update('cards', id, () => ({ status: 'done' }));
          return bug ? finish() : retried(finish);
        });
      },
    }),
  ],
  'edits of two parts of one document': [
    'races',
    'no-serial-order',
    (bug) => ({
      operation: { write: 'PUT /cards/{card.id}/parts/0 {"note": {value}}' },
      card: ({ db }) => db.insert('cards', { parts: ['a', 'b'] }),
      async spend({ db, id, value, text }) {
        const seen = (await db.select('cards', id))!;
        await db.update('cards', id, (now) => ({
          parts: (bug ? seen : now).parts.with(Number(/\d/.exec(text)), value),
        }));
      },
    }),
  ],
  'a read of items with values, through a shared variable': [
    'races',
    'foreign-read',
    (bug) => {
      let last = 0;
      return {
        operation: { read: 'GET /cards/{card.id}' },
        spend: async ({ db, id, value }) => void (await db.update('cards', id, () => ({ note: value }))),
        async read({ db, id }) {
          last = id;
          await db.select('users', 1);
          return { id, note: (await db.select('cards', bug ? last : id))!.note };
        },
      };
    },
  ],
};

describe.each(Object.entries(kinds))('%s', (_, [suite, rule, program]) => {
  test('fails', async () => {
    expect((await simulate(suite, program(true))).rules).toContain(rule);
  });

  test('has a twin without any finding', async () => {
    expect((await simulate(suite, program(false))).rules).toEqual([]);
  });
});

test.each(['races', 'calls'] as const)('%s tests a cancellation while the job before it waits', async (suite) => {
  const { rules, cases } = await simulate(suite, { ...cancellable(undefined), tested: 'cancel' });

  expect(rules).toEqual([]);
  expect(cases.map(({ call }) => call)).toContain('server → db: update cards');
});

test('neither a slow timer nor the flush of a buffer is waited for in each case', async () => {
  const { rules, cases, history } = await simulate('calls', {
    spend: async (request) => void (await charge(request)),
    async boot(process) {
      await process.sleep(700);
      await process.connect().find('cards', () => false);
      await Promise.all([
        loop((db) => db.find('cards', () => false), 5_000)(process),
        loop((db) => db.insert('events'), 7_000)(process),
      ]);
    },
  });
  const ofRequest = cases.filter(({ call, fault }) => call === 'server → db: update cards' && fault === 'lost');

  expect(rules).toEqual([]);
  // The clock is virtual.
  expect(ofRequest[0]!.durationMs).toBeLessThan(1_000);
  expect(cases.map(({ name }) => name)).toContain('error: (a timer) server → db: select cards where');
  expect(valuesOfEvents<LeftOut>(history, caseEvents.leftOut).map(({ what }) => what)).toContain(
    '"insert events" in the background',
  );
});

test.each([
  ['cards', true],
  ['notes', false],
])('another operation that writes %s is raced: %s', async (table, isRaced) => {
  const { cases, history } = await simulate('races', {
    operations: { cancel: 'POST /cards/{card.id}/cancel' },
    spend: async (request) => void (await charge(request)),
    cancel: async ({ db, id }) => void (await db.update(table, id, () => ({ isCancelled: true }))),
  });

  expect(cases.some(({ fault }) => fault === 'with cancel')).toBe(isRaced);
  expect(valuesOfEvents<LeftOut>(history, caseEvents.leftOut).map(({ what }) => what)).toEqual(
    isRaced ? [] : ['spend against cancel'],
  );
});
