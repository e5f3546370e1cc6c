import { randomUUID } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { Masks } from '../instruments/effects/masks.ts';
import { withNoiseMarked } from '../instruments/effects/noise.ts';
import { added, row } from '../testing/shorthand.ts';
import { charge, debit, retried, simulate } from '../testing/simulate.ts';
import type { Program } from '../testing/simulated-application.ts';
import { graderOf } from './judge.ts';

const DAY_MS = 86_400_000;
const WARNING = 'minor-difference';

/** Changes a row by a value that was read before. The twin changes it in one statement. */
const lostUpdate =
  (table: string, change: (row: Row) => Row, isShared = false) =>
  (bug: boolean): Program => ({
    card: ({ db }) => db.insert('cards', { cents: 100, until: '2040-01-01', trial: new Date(Date.now() + DAY_MS) }),
    async spend({ db, id }) {
      const seen = (await db.select(table, isShared ? 1 : id)) ?? {};
      await db.update(table, isShared ? 1 : id, (row) => change(bug ? seen : row));
      await db.insert('lines');
    },
  });
const raising = (column: string) => (row: Row) => ({ [column]: (row[column] ?? 0) + 5 });
const extending = (column: string) => (row: Row) => ({
  [column]: new Date(new Date(row[column]).getTime() + 30 * DAY_MS),
});

/** The bug locks only the card, and the twin one row for all cards. */
const locking =
  (work: (request: Request) => Promise<unknown>) =>
  (bug: boolean): Program => ({
    spend: (request) =>
      request.db.transaction(async () => {
        await request.db.select('cards', bug ? request.id : 0, 'for update');
        await request.db.insert('lines');
        await work(request);
      }),
  });
const countInRedis = (...options: 'EX'[]) =>
  locking(async ({ db }) => db.set('stock', Number((await db.get('stock')) ?? 900) - 1, ...options));
const seats = Array.from({ length: 500 }, () => randomUUID());

/** The twin makes both writes in one transaction. */
const twoCommits =
  (between: (request: Request) => Promise<unknown>, first = charge) =>
  (bug: boolean): Program => ({
    async spend(request) {
      const work = () =>
        first(request)
          .then(() => bug && between(request))
          .then(() => request.db.insert('lines'));
      await (bug ? work() : request.db.transaction(work));
    },
  });

describe.each<[string, Suite, string, (bug: boolean) => Program]>([
  ['a lost update of locked_cents', 'races', 'no-serial-order', lostUpdate('cards', raising('locked_cents'))],
  ['a lost update of attempts', 'races', 'no-serial-order', lostUpdate('cards', raising('attempts'))],
  ['a lost update in class_sessions', 'races', 'no-serial-order', lostUpdate('class_sessions', raising('taken'), true)],
  ['a lost update in a new row of metrics', 'races', 'no-serial-order', lostUpdate('metrics', raising('units'))],
  ['a lost renewal of a fixed date', 'races', 'no-serial-order', lostUpdate('cards', extending('until'))],
  ['a lost renewal of a generated date', 'races', 'no-serial-order', lostUpdate('cards', extending('trial'))],
  ['a stock in Redis that two cards share', 'races', 'no-serial-order', countInRedis()],
  ['such a stock with an expiry', 'races', 'no-serial-order', countInRedis('EX')],
  [
    'one UUID for two bookings',
    'races',
    'no-serial-order',
    locking(async ({ db }) => db.insert('bookings', { seat: seats[(await db.list('bookings')).length] })),
  ],
  [
    'one number for two cards',
    'races',
    'no-serial-order',
    locking(async ({ db, id }) => {
      const number = (await db.list('lines')).length;
      await db.update('cards', id, () => ({ number }));
    }),
  ],
  [
    'INSERT … WHERE NOT EXISTS',
    'races',
    'both-accepted',
    (bug) => ({
      spend: async ({ db, id }) =>
        (await (bug
          ? db.insertUnless('bonuses', ({ card }) => card === id, { card: id })
          : db.insert('bonuses', { id })))
          ? 200
          : 409,
    }),
  ],
  [
    'two commits around a cache key',
    'calls',
    'half-done',
    twoCommits(({ db, id }) => db.set(`changed:${id}`, 1, 'EX')),
  ],
  ['two commits around a mail', 'calls', 'half-done', twoCommits(({ db }) => db.post('/mails'))],
  [
    'two commits, the first to class_sessions',
    'calls',
    'half-done',
    twoCommits(
      async () => 0,
      ({ db }) => db.update('class_sessions', 1, raising('taken')),
    ),
  ],
  [
    'a stored function that is repeated',
    'calls',
    'doubled',
    (bug) => ({
      async spend({ db, id }) {
        const call = () => db.procedure('cards', id, raising('cents'));
        await (bug ? retried(call) : call());
      },
    }),
  ],
])('%s', (_, suite, rule, program) => {
  test('fails', async () => expect((await simulate(suite, program(true))).rules).toEqual([rule]));
  test('has a twin that passes', async () => expect((await simulate(suite, program(false))).rules).toEqual([]));
});

/** A sound debit, between two other steps. */
const around = (
  before: (request: Request) => unknown,
  after: (request: Request) => Promise<unknown> = async () => 0,
): Program => ({
  async spend(request) {
    await before(request);
    if (!(await debit(request))) return 409;
    await after(request).catch(() => undefined);
    return 200;
  },
});
const bestEffort = (table: string): Program =>
  around(
    () => 0,
    ({ db }) => db.insert(table),
  );

describe.each<[string, string, RegExp, Program]>([
  [
    'a row for every attempt',
    'visits',
    /counts or logs attempts/,
    around(({ db }) => db.insert('visits', { at: new Date() })),
  ],
  ['an empty cart', 'carts', /a retry gives/, around(({ db, id }) => db.insert('carts', { id }))],
  [
    'a lost copy in Redis',
    'copy:#',
    /no transaction spans/,
    around(
      () => 0,
      ({ db, id }) => db.set(`copy:${id}`, 'spent'),
    ),
  ],
  [
    'a refund on an error path',
    'POST /refunds',
    /error path/,
    {
      spend: (request) =>
        charge(request).then(
          () => 200,
          () => request.db.post('/refunds').then(() => 503),
        ),
    },
  ],
])('%s', (_, name, reason, program) => {
  test('is a warning that gives its reason', async () => {
    const { rules, findings } = await simulate('calls', program);

    expect(rules).toEqual([WARNING]);
    expect(findings[0]!.excuse).toMatch(reason);
    expect(findings[0]!.excuse).toContain(name);
  });

  test('fails under "compare", and passes under "ignore"', async () => {
    expect(
      (await simulate('calls', { ...program, keys: { compare: [name] } })).cases.map(({ outcome }) => outcome),
    ).toContain('failed');
    expect((await simulate('calls', { ...program, keys: { ignore: [name] } })).rules).toEqual([]);
  });
});

test.each(['journal', 'ActivityLog', 'tutoring_sessions'])(
  'a lost row of %s fails, with the line that excuses it',
  async (table) => {
    const { rules, findings } = await simulate('calls', bestEffort(table));

    expect(rules).toEqual(['half-done', 'incomplete']);
    expect(findings[0]!.excuse).toContain(`ignore: [${table}]`);
  },
);

test.each([
  ['an amount', ({ db }: Request) => db.insert('payout_requests', { cents: 60, at: new Date() })],
  ['a count', ({ db, id }: Request) => db.update('exam_attempts', id, raising('attempts'))],
])('%s that a refused request leaves too is no excuse', async (_, before) => {
  expect((await simulate('calls', around(before))).rules).toEqual(['half-done']);
});

test('a row that is pending during a charge shows a design of several steps', async () => {
  const { rules } = await simulate('calls', {
    async spend({ db }) {
      const order = await db.insert('orders', { state: 'pending' });
      await db.post('/charges');
      await db.update('orders', order!.id, () => ({ state: 'paid' }));
    },
  });

  expect(rules).toEqual(['half-done-across-systems']);
});

test.each(['races', 'calls'] as const)(
  'stamps from a sequence, new ids and new times raise nothing in %s',
  async (suite) => {
    const stamps = ({ data }: Request) => ({
      cursor: data.next('changes'),
      etag: randomUUID(),
      at: new Date(),
      expires: Date.now() + DAY_MS,
    });
    const { rules } = await simulate(suite, {
      card: (request) => request.db.insert('cards', stamps(request)),
      spend: (request) => request.db.transaction(() => request.db.update('cards', request.id, () => stamps(request))),
    });

    expect(rules).toEqual([]);
  },
);

test.each([
  ['uses', WARNING],
  ['adds again', 'no-serial-order'],
])('the loser of a race leaves a row that its retry %s: %s', async (use, rule) => {
  const { rules } = await simulate('races', {
    async spend({ db, id, value }) {
      await db.insert('tags', use === 'uses' ? { id: value } : { value });
      const { cents } = (await db.select('cards', id))!;
      return (await db.update('cards', id, (row) => row.cents === cents && { cents: cents - 10 })) ? 200 : 409;
    },
  });

  expect(rules).toEqual([rule]);
});

test.each([
  ['a session beside other data', false, [added('visitors'), added('users')], ['session']],
  ['the session of a GET', true, [added('visitors')], ['session']],
  ['the session that is all the data of a POST', false, [added('visitors')], []],
  ['the session that a GET deletes', true, [row('visitors', { id: 1 }, undefined)], []],
])('the excuses for the loss of %s', (_, isOfQuery, facts, excuses) => {
  const noise = { stamps: [], logs: [], edited: [], sessions: ['visitors'] };
  const whole = new Masks().linesOf(facts).map((line) => withNoiseMarked(line, noise, []));
  const { minor, missing } = graderOf({ after: 'fault', outcomes: [whole] }, { isOfQuery }).grade(
    whole,
    whole.slice(1),
  );

  expect([minor.map(({ excuse }) => excuse), missing.length]).toEqual([excuses, 1 - excuses.length]);
});
