import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { RuleName } from '../../cases/violation.ts';
import { cancellable, flagged, loop, receiver, reminders, twoLooks } from '../../testing/actors.ts';
import { pooled, queued } from '../../testing/crowded.ts';
import { charge, debit, retried, type Suite, scratchFolder, simulate } from '../../testing/simulate.ts';
import type { Handler, Program } from '../../testing/simulated-application.ts';
import { rules as all } from './catalogue.ts';

/** A program with a bug, or its sound twin. */
type Twins = readonly [Suite, (bug: boolean) => Program, alsoBroken?: readonly RuleName[]];

const never = new Promise<never>(() => undefined);
const sound: Handler = async (request) => ((await debit(request)) ? 200 : 409);
const idempotent: Handler = async ({ db, value }) => void (await db.insert('lines', { id: value }));

/** The sound handler, with its own response to an error. */
const onError = (respond: Handler): Program => ({ spend: (request) => sound(request).catch(() => respond(request)) });

const readThenWrite = (isLocked: () => boolean, price: number): Program => ({
  spend: ({ db, id }) =>
    db.transaction(async () => {
      const { cents } = (await db.select('cards', id, isLocked() ? 'for update' : undefined))!;
      if (cents < price) return 409;
      await db.update('cards', id, () => ({ cents: cents - price }));
      return 200;
    }),
});

const sending =
  (target: string) =>
  (bug: boolean): Program => ({
    keys: { messages: ['POST /mails'] },
    spend: async ({ db, value }) => void (await retried(() => db.post(target, bug ? null : value))),
  });

/** Their twins are in `job-end.test.ts`, and those of commands and of locks run on real stores. */
const elsewhere: readonly RuleName[] = [
  'failed-job',
  'repeated-run',
  'repaired-by-command',
  'unsorted-locks',
  'unsorted-statement',
];
/** They need a paused test, and `tests/adapters/python/timing.long.test.ts` has their twins and their ids. */
const ofTiming: readonly RuleName[] = ['early-job', 'stale-replica'];

const twins: Partial<Record<RuleName, Twins>> = {
  'both-accepted': ['races', (bug) => readThenWrite(() => !bug, 60)],
  'no-serial-order': ['races', (bug) => readThenWrite(() => !bug, 10)],
  redelivery: ['calls', (bug) => receiver(bug, ['spend'])],
  'possible-redelivery': ['calls', (bug) => receiver(bug, [])],
  'event-order': [
    'calls',
    (bug) => ({
      keys: { redelivered: ['spend', 'cancel'] },
      operations: { cancel: 'POST /cards/{card.id}/cancel' },
      spend: async ({ db, id }) =>
        void (await db.update(
          'cards',
          id,
          ({ isSeen, state }) => !isSeen && { isSeen: true, state: bug ? 'paid' : (state ?? 'paid') },
        )),
      cancel: async ({ db, id }) => void (await db.update('cards', id, () => ({ state: 'refunded' }))),
    }),
  ],
  'torn-read': ['races', (bug) => twoLooks(bug, ({ cents }, { spent = 0 }) => ({ sum: cents + spent }))],
  'mixed-read': ['races', (bug) => twoLooks(bug, ({ cents }, { spent = 0 }) => ({ cents, spent }))],
  'deleted-twice': [
    'races',
    (bug) => ({
      operation: { write: 'DELETE /cards/{card.id}/spend' },
      async spend({ db, id }) {
        if ((await db.select('cards', id))!.isGone) return 409;
        return (await db.update('cards', id, ({ isGone }) => !isGone && { isGone: true })) || bug ? 200 : 409;
      },
    }),
  ],
  'lost-message': [
    'calls',
    (bug) => ({
      keys: { restarts: false, messages: ['POST /mails'] },
      async spend({ db, id, value }) {
        await charge({ db, id });
        if (bug) await db.post('/mails', value).catch(() => undefined);
      },
    }),
    ['half-done-across-systems'],
  ],
  'pool-deadlock': ['races', pooled],
  'stalled-work': ['calls', queued],
  'both-won': [
    'races',
    (bug) => ({
      async spend({ db, id, value }) {
        const isTaken = (await db.select('cards', id))!.owner !== undefined;
        const won =
          !isTaken && (await db.update('cards', id, ({ owner }) => (bug || owner === undefined) && { owner: value }));
        return { status: won ? 'ACCEPT' : 'ABORT' };
      },
    }),
  ],
  'response-in-race': [
    'races',
    (bug) => ({
      async spend({ db, id }) {
        const written = await charge({ db, id });
        return bug ? db.select('cards', id) : written;
      },
    }),
  ],
  'minor-difference': [
    'calls',
    (bug) => ({
      async spend({ db, id }) {
        await charge({ db, id });
        if (bug) await db.set(`copy:${id}`, 'spent');
      },
    }),
  ],
  'lost-files': [
    'calls',
    (bug) => {
      const dataDirectory = scratchFolder();
      const fileOf = (id: number): string => join(dataDirectory, `${id}.png`);
      return {
        dataDirectory,
        async card({ db }) {
          const card = await db.insert('cards');
          writeFileSync(fileOf(card!.id), '');
          return card;
        },
        async spend({ db, id }) {
          if (bug) rmSync(fileOf(id), { force: true });
          await db.update('cards', id, () => ({ picture: 'none' }));
          rmSync(fileOf(id), { force: true });
        },
      };
    },
  ],
  'stale-read': [
    'races',
    (bug) => {
      const cache = new Map<number, object | undefined>();
      return {
        spend: (request) => sound(request).finally(() => cache.delete(request.id)),
        read: async ({ db, id }) => (bug && cache.get(id)) || cache.set(id, await db.select('cards', id)).get(id),
      };
    },
  ],
  'vanishing-item': [
    'races',
    (bug) => ({
      async spend({ db, id }) {
        if (!bug) await db.begin();
        await db.delete('cards', id);
        await db.insert('cards', { id, cents: 0 });
        await db.commit();
      },
    }),
  ],
  'error-in-race': [
    'races',
    (bug) => ({
      async spend({ db, id }) {
        if (await db.select('lines', id)) return 409;
        return (await db.insert('lines', { id })) ? 200 : bug ? 500 : 409;
      },
    }),
  ],
  'late-job': ['races', (bug) => cancellable(bug ? 'stamps' : undefined)],
  'overlapping-jobs': ['races', reminders, ['late-job']],
  'stuck-timer': ['calls', flagged],
  'paused-timer': [
    'calls',
    (bug) => ({
      spend: sound,
      boot: loop(async (db) => {
        if (await db.set('sweep', 1, 'EX', ...(bug ? (['NX'] as const) : [])))
          await db.find('cards', () => false).then(() => db.del('sweep'));
      }),
    }),
  ],
  'foreign-read': [
    'races',
    (bug) => {
      const flights = new Map<number, ReturnType<Handler>>();
      return {
        tested: 'card',
        spend: sound,
        read({ db, id }) {
          const key = bug ? 0 : id;
          return (
            flights.get(key) ??
            flights
              .set(
                key,
                db.select('cards', id).finally(() => flights.delete(key)),
              )
              .get(key)!
          );
        },
      };
    },
  ],
  invariant: [
    'races',
    (bug) => ({
      spend: bug
        ? async ({ db, id }) => void (await db.update('cards', id, ({ cents }) => ({ cents: cents - 60 })))
        : sound,
      invariant: ({ rows }) => [...rows.values()].every(({ cents }) => cents >= 0),
    }),
  ],
  'wrong-read': [
    'calls',
    (bug) => ({ spend: sound, read: ({ db, id }) => db.select('cards', id).catch(() => (bug ? 404 : 503)) }),
  ],
  incomplete: [
    'calls',
    (bug) => ({
      spend: ({ db, id }) =>
        db.transaction(async () => {
          await charge({ db, id });
          await db.insert('lines').catch((error) => bug || Promise.reject(error));
        }),
    }),
  ],
  'lost-job': [
    'calls',
    (bug) => ({
      keys: { restarts: false },
      async spend({ later, value }) {
        later(20, (db) => (bug ? db.insert('lines', { id: value }) : retried(() => db.insert('lines', { id: value }))));
      },
    }),
  ],
  'half-done': [
    'calls',
    (bug) => ({
      async spend({ db, id }) {
        const work = () => charge({ db, id }).then(() => db.insert('lines'));
        await (bug ? work() : db.transaction(work));
      },
    }),
  ],
  'half-done-across-systems': [
    'calls',
    (bug) => ({
      operation: { retried: !bug },
      spend: (request) => request.db.post('/charges', request.value).then(() => idempotent(request)),
    }),
  ],
  'refused-but-done': ['calls', (bug) => onError(async () => (bug ? 409 : 503))],
  doubled: ['calls', sending('/charges')],
  'repeated-message': ['calls', sending('/mails')],
  'stuck-retry': [
    'calls',
    (bug) => {
      const seen = new Set<string>();
      return {
        operation: { retried: true },
        spend: async (request) => (bug && seen.size === seen.add(request.value).size ? 200 : idempotent(request)),
      };
    },
  ],
  'blocked-retry': [
    'calls',
    (bug) => ({
      async spend(request) {
        if (!(await request.db.set(`busy:${request.id}`, 1, 'NX', 'EX')) && bug) return 423;
        await idempotent(request);
        await retried(() => request.db.del(`busy:${request.id}`));
        return 200;
      },
    }),
  ],
  'open-transaction': [
    'calls',
    (bug) => ({
      async spend({ db, id }) {
        await db.begin();
        await charge({ db, id })
          .then(() => db.commit())
          .finally(() => bug || db.close());
      },
    }),
  ],
  'held-lock': [
    'calls',
    (bug) => ({
      async spend({ db, id }) {
        await db.lock(id);
        await charge({ db, id })
          .then(() => db.unlock(id))
          .finally(() => bug || db.close());
      },
    }),
  ],
  'endless-key': [
    'calls',
    (bug) => ({
      async spend(request) {
        const { db, id } = request;
        if (!bug) await db.set(`window:${id}`, 1, 'NX', 'EX');
        else if (await db.set(`window:${id}`, 1, 'NX')) await db.expire(`window:${id}`);
        return sound(request);
      },
    }),
  ],
  hang: ['calls', (bug) => onError(async () => (bug ? never : 503))],
  'no-recovery': [
    'calls',
    (bug) => {
      const broken = new WeakSet<object>();
      const { spend } = onError(async ({ data }) => (bug && broken.add(data) ? 500 : 503));
      return { spend: async (request) => (broken.has(request.data) ? 500 : spend(request)) };
    },
    ['blocked-retry', 'gave-up'],
  ],
  crash: ['calls', (bug) => onError(async ({ exit }) => (bug ? exit() : 503)), ['gave-up']],
  'misleading-response': ['calls', (bug) => onError(async () => (bug ? 400 : 503))],
  unrepeated: [
    'calls',
    (bug) => {
      let errors = 0;
      return onError(async () => (bug && ++errors === 1 ? never : 503));
    },
  ],
  'broken-start': [
    'start',
    (bug) => ({
      spend: sound,
      async migrate(db) {
        const work = async () => (await db.insert('migrations', { id: 1 })) && db.insert('plans', { id: 1 });
        await (bug ? work() : db.transaction(work));
      },
    }),
  ],
  'racing-starts': [
    'together',
    (bug) => ({
      spend: sound,
      async migrate(db) {
        if (!bug) await db.lock(1);
        if ((await db.list('plans')).length === 0) await db.insert('plans');
        db.close();
      },
    }),
  ],
  'failed-first-use': [
    'first-races',
    (bug) => ({
      async spend(request) {
        const plan = (await request.db.select('plans', 1)) ?? (await request.db.insert('plans', { id: 1 }));
        return plan === undefined && bug ? 500 : sound(request);
      },
    }),
  ],
  'gave-up': [
    'calls',
    (bug) => ({
      spend: (request) =>
        sound(request).catch(({ message }) => (bug && message === 'starting up' ? request.exit() : 503)),
    }),
  ],
  'single-use-command': [
    'start',
    (bug) => ({
      spend: sound,
      async migrate(db) {
        if (!(await db.insert('users', { id: 1 })) && bug) throw new Error('the user exists');
      },
    }),
  ],
};

// Users' files hold such ids. One may change only with an upgrade step in the changelog.
const releasedIds: Partial<Record<RuleName, readonly string[]>> = {
  'both-accepted': ['serial-order-ff9a0b2c'],
  'no-serial-order': ['serial-order-7f425b64'],
  'both-won': ['serial-order-d20d0b39'],
  'response-in-race': ['clean-responses-428dbb82'],
  'minor-difference': ['exact-state-333e9294'],
  'lost-files': ['all-or-nothing-6458fbdb'],
  'stale-read': ['correct-reads-66d142a4'],
  'vanishing-item': ['correct-reads-e3059e12'],
  'error-in-race': ['clean-responses-9f8707fa'],
  'late-job': ['across-systems-3d563ff4'],
  'overlapping-jobs': ['serial-order-c4df6c88'],
  'stuck-timer': ['serves-again-899ba91b'],
  'paused-timer': ['across-systems-16aae025'],
  'foreign-read': ['correct-reads-70dc0296'],
  invariant: ['invariant-32533b7f'],
  'wrong-read': ['correct-reads-4200b3c6'],
  incomplete: ['all-or-nothing-884d1f6a'],
  'deleted-twice': ['clean-responses-60ec71e5'],
  'lost-message': ['across-systems-7beda1c8'],
  'lost-job': ['all-or-nothing-05fcfb1a'],
  'half-done': ['all-or-nothing-950f1ef8'],
  'half-done-across-systems': ['across-systems-abd867a1'],
  'refused-but-done': ['all-or-nothing-0244478e'],
  doubled: ['at-most-once-239ca512'],
  'repeated-message': ['across-systems-32de6852'],
  'stuck-retry': ['retry-completes-4c257b31'],
  'blocked-retry': ['clean-responses-105fd892', 'clean-responses-ef1b7e49'],
  'open-transaction': ['no-leaks-a5379997'],
  'held-lock': ['no-leaks-559e597f'],
  'endless-key': ['no-leaks-9c8f2a66'],
  hang: ['serves-again-7d8f9991'],
  'no-recovery': ['serves-again-e25f2cd0'],
  crash: ['lives-8e9d926d'],
  'misleading-response': ['clean-responses-d41a1851'],
  unrepeated: ['same-outcome-e07f3bc7'],
  'broken-start': ['start-resumes-df42c479'],
  'racing-starts': ['starts-together-6cb7920f'],
  'failed-first-use': ['serial-order-e50f63f3'],
  'pool-deadlock': ['serves-again-c3e70acf'],
  'stalled-work': ['across-systems-a7b74e05'],
  'gave-up': ['keeps-trying-446e7451'],
  'single-use-command': ['runs-twice-51812a52'],
  redelivery: ['at-most-once-285a6721'],
  'possible-redelivery': ['across-systems-a230b2e1'],
  'event-order': ['across-systems-6322f41b'],
  'torn-read': ['correct-reads-09f9197b'],
  'mixed-read': ['clean-responses-1c54b2af'],
};

describe.each(Object.entries(twins))('%s', (rule, [suite, program, alsoBroken = []]) => {
  test('is broken by its bug', async () => {
    const { rules, findings } = await simulate(suite, program(true));
    const ids = findings.filter(({ cause }) => cause.startsWith(`${rule}:`)).map(({ id }) => id);

    expect(rules).toEqual([rule, ...alsoBroken].sort());
    expect([...new Set(ids)].sort()).toEqual(releasedIds[rule as RuleName]);
  });

  test('holds for the twin, as every other rule does', async () => {
    const { rules, cases } = await simulate(suite, program(false));

    expect(rules).toEqual([]);
    expect(cases).not.toEqual([]);
  });
});

test('every rule has its twins', () => {
  expect([...Object.keys(twins), ...elsewhere, ...ofTiming].sort()).toEqual(Object.keys(all).sort());
});
