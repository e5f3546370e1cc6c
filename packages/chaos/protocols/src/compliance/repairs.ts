// The contract of repairs, for protocols with transactions.
import type { Repair } from '@qflow/core';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { lines, link, read, server, trap, trapped, until, waiting } from './link.ts';
import type { SqlClient } from './sql.ts';

const READ = 'select cents from purses where id = 1';
const SHAPE = 'select cents from purses where id = ?';
const PAY = 'update purses set cents = ? where id = 1';
const NOTE = 'insert into receipts values (?)';
const FROM_READ = { first: SHAPE, last: { shape: NOTE, occurrence: 1 } };

/** @param conflict the error that SERIALIZABLE gives the loser */
export function repairCompliance(open: (port: number) => Promise<SqlClient>, conflict: RegExp) {
  describe('under a repair', () => {
    let direct: SqlClient;
    const repair = (parts: Partial<Repair>) => link.tap.repair!({ locks: [], transactions: [], ...parts });
    const receipts = async () => (await direct.sql('select * from receipts')).length;
    const isLocked = () =>
      direct.sql(`${READ} for update nowait`).then(
        () => false,
        () => true,
      );
    beforeAll(async () => {
      direct = await open(server.port);
      await direct.sql('create table purses (id int primary key, cents int check (cents >= 0))');
      await direct.sql('create table receipts (cents int)');
    });
    beforeEach(async () => {
      for (const text of ['delete from purses', 'delete from receipts', 'insert into purses values (1, 100)'])
        await direct.sql(text);
    });
    afterEach(async () => void (await link.tap.repair!(null)));

    test('a read locks its row, also in an outer join, and no longer after the repair', async () => {
      const { sql } = await open(link.port);
      const joined = 'select p.cents from purses p left join receipts r on r.cents = p.cents';
      await sql('select 1');
      await repair({ locks: [joined] });
      await sql('begin');
      expect([await sql(`${joined}; `), await isLocked()]).toEqual([[{ cents: 100 }], true]);
      await sql('commit');
      await link.tap.repair!(null);
      await sql('begin');
      await sql(joined);
      expect(await isLocked()).toBe(false);
      await sql('commit');
    });

    test('one transaction spans a commit of the caller, and the calls are told as they were sent', async () => {
      async function pay({ sql }: SqlClient, beforeLast = async () => {}) {
        for (const text of [READ, 'begin']) await sql(text);
        await sql(PAY, [40]);
        await sql('commit');
        await beforeLast();
        await sql(NOTE, [60]);
        await link.tap.endTransactions!('rollback');
      }
      await pay(await open(link.port));
      const usual = await lines();
      await direct.sql('update purses set cents = 100');
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await pay(await open(link.port), async () => {
        expect([await isLocked(), await direct.sql(READ)]).toEqual([true, [{ cents: 100 }]]);
      });

      expect([await direct.sql(READ), await receipts(), await isLocked()]).toEqual([[{ cents: 40 }], 2, false]);
      expect([await lines(), (await read()).inTransaction]).toEqual([[...usual, ...usual], []]);
    });

    test.each([
      ['an error of the server', (sql: SqlClient['sql']) => sql(PAY, [-1])],
      ['an injected error', (sql: SqlClient['sql']) => trap('error', NOTE).then(() => sql(NOTE, [1]))],
    ])('%s takes the earlier writes back, and the connection goes on', async (_, fail) => {
      const { sql } = await open(link.port);
      await repair({ transactions: [FROM_READ] });
      await sql(READ);
      await sql(PAY, [40]);
      await expect(fail(sql)).rejects.toThrow();
      await sql(NOTE, [0]);
      expect([await direct.sql(READ), await receipts()]).toEqual([[{ cents: 100 }], 1]);
    });

    test.each([
      ['commit', 40],
      ['rollback', 100],
    ] as const)('a request that returns before its last write ends with a %s', async (how, cents) => {
      const { sql } = await open(link.port);
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await sql(READ);
      await sql(PAY, [40]);
      await link.tap.endTransactions!(how);
      expect([await direct.sql(READ), await isLocked()]).toEqual([[{ cents }], false]);
    });

    test('a request keeps its transaction on any connection of a pool, and the one that runs during its hold waits', async () => {
      const [one, two, three] = [await open(link.port), await open(link.port), await open(link.port)];
      const pay = (cents: number) => `update purses set cents = ${cents} where id = 1`;
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await one.sql(READ);
      await trap('hold', 'update purses set cents = ? where id = ?');
      const paying = two.sql(pay(40));
      await trapped();
      const reading = three.sql(READ);
      await until(async () => (await read()).open.some(({ shape }) => shape === SHAPE));
      await link.tap.release('deliver');
      await paying;
      expect(await direct.sql(READ)).toEqual([{ cents: 100 }]);
      await one.sql('insert into receipts values (60)');
      expect(await reading).toEqual([{ cents: 40 }]);
      await link.tap.endTransactions!('commit');
      expect([await link.tap.repair!(null), await isLocked()]).toEqual([true, false]);
      for (const { sql } of [one, two, three]) expect(await sql(READ)).toEqual([{ cents: 40 }]);
    });

    test.each([
      ['commit', 40],
      ['rollback', 100],
    ])('calls on other connections join the open transaction, and share its %s', async (end, cents) => {
      const [owner, one, two] = [await open(link.port), await open(link.port), await open(link.port)];
      await repair({ locks: [SHAPE], joinsOpenTransactions: true });
      await owner.sql('begin');
      await one.sql(READ);
      for (const text of ['begin', 'update purses set cents = 40', 'commit']) await two.sql(text);
      await link.tap.endTransactions!('commit');
      expect([await direct.sql(READ), await isLocked()]).toEqual([[{ cents: 100 }], true]);
      await owner.sql(end);
      await link.tap.repair!(null);

      for (const { sql } of [owner, one, two]) expect(await sql(READ)).toEqual([{ cents }]);
      expect([await isLocked(), (await read()).inTransaction]).toEqual([false, []]);
    });

    test('a request that skips its last write frees its lock with its next statement, on any connection', async () => {
      const [one, two] = [await open(link.port), await open(link.port)];
      await two.sql('begin');
      await repair({ locks: [SHAPE], transactions: [FROM_READ], later: ['delete from purses'] });
      await one.sql(READ);
      await two.sql('delete from purses');
      await two.sql('commit');
      expect(await link.tap.repair!(null)).toBe(true);
    });

    test('no transaction of a repair outlasts it, even that of a held call', async () => {
      const { sql } = await open(link.port);
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await trap('hold', SHAPE);
      const failing = expect(sql(READ)).rejects.toThrow();
      await trapped();
      await link.tap.repair!(null);
      await failing;
      await until(async () => !(await isLocked()));
    });

    test('a repair ends by itself where a request waits for its own lock', async () => {
      const [one, two] = [await open(link.port), await open(link.port)];
      await two.sql('begin');
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await one.sql(READ);
      await two.sql(PAY, [40]);
      await two.sql('commit');
      expect(await link.tap.repair!(null)).toBe(false);
    });

    test('a held commit keeps its transaction, whichever request ends meanwhile', async () => {
      const { sql } = await open(link.port);
      await repair({ transactions: [FROM_READ] });
      await trap('hold-commit', NOTE);
      await sql(READ);
      const noting = sql('insert into receipts values (1)');
      await waiting();
      await link.tap.endTransactions!('rollback');
      expect(await receipts()).toBe(0);
      await link.tap.release('deliver');
      await noting;
      await link.tap.endTransactions!('rollback');
      expect(await receipts()).toBe(1);
    });

    test.each([
      ['the caller', ['begin'], []],
      ['the proxy', [], [{ first: SHAPE }]],
    ])('SERIALIZABLE refuses one of two lost updates in transactions of %s', async (_, start, transactions) => {
      async function pay({ sql }: SqlClient, cents: number): Promise<void> {
        for (const text of [...start, READ]) await sql(text);
        await sql(PAY, [cents]).finally(() => start.length > 0 && sql('commit'));
        await link.tap.endTransactions!('commit');
      }
      const [one, other] = [await open(link.port), await open(link.port)];
      await repair({ isSerializable: true, transactions });
      await trap('hold', SHAPE);
      const first = pay(one, 1);
      await trapped();
      const second = pay(other, 2);
      const ends = Promise.allSettled([first, second]);
      // In MySQL, the read of the first keeps the write of the second waiting.
      const isWaiting = () => read().then(({ open }) => open.some(({ kind }) => kind === 'write'));
      await (conflict.test('deadlock') ? until(isWaiting) : second);
      await link.tap.release('deliver');
      const errors = (await ends).flatMap((end) => (end.status === 'rejected' ? String(end.reason) : []));
      expect(errors).toEqual([expect.stringMatching(conflict)]);
    });

    // The tap remembers that callers leave, so no test of a pool may follow.
    test('a caller that closes its connection leaves the transaction that it has visited open', async () => {
      const [one, two] = [await open(link.port), await open(link.port)];
      await repair({ locks: [SHAPE], transactions: [FROM_READ] });
      await one.sql(READ);
      await two.sql('select * from receipts');
      await two.db.end();
      await one.sql('update purses set cents = 40');

      expect([await direct.sql(READ), await isLocked()]).toEqual([[{ cents: 100 }], true]);
    });
  });
}
