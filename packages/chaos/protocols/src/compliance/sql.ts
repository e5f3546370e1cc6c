// The further contract of protocols with transactions.
import { createHash } from 'node:crypto';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { calls, ended, lines, link, read, server, trap, until, waiting, witness } from './link.ts';

export interface SqlClient {
  /** With values, the statement is a prepared one. */
  sql(text: string, values?: number[]): Promise<unknown[]>;
  readonly db: { end(): Promise<void> };
}

/** @param schema makes the table `seats` with a unique `n`, and the function `book(n)` that inserts one */
export function sqlCompliance(open: (port: number) => Promise<SqlClient>, schema: string, unsafe: readonly string[]) {
  let direct: SqlClient;
  const seats = async () => (await direct.sql('select n from seats')).length;
  beforeAll(async () => {
    direct = await open(server.port);
    await direct.sql(schema);
  });
  beforeEach(async () => void (await direct.sql('delete from seats')));

  describe.each([
    ['insert into seats values (?)', 'simple'],
    ['insert into seats values (?)', 'prepared'],
    ['select book (?)', 'simple'],
    ['select book (?)', 'prepared'],
  ])('the commit of "%s", %s,', (shape, form) => {
    const book = ({ sql }: SqlClient) => (form === 'simple' ? sql(shape.replace('?', '1')) : sql(shape, [1]));

    test('waits with the response, whose bytes are the usual ones, also for an error', async () => {
      const { seen, port } = await witness(link.port);
      const client = await open(port);
      const bytesOf = async (step: () => Promise<unknown>) => {
        seen.back = createHash('sha1');
        await step();
        // A driver reports an error before the last byte of its response.
        await client.sql('select 1');
        return seen.back.copy().digest('hex');
      };
      const duplicate = () => expect(book(client)).rejects.toThrow(/duplicate/i);
      await book(client);
      const refusal = await bytesOf(duplicate);
      await trap('hold-commit', shape);
      const refusing = bytesOf(duplicate);
      // A deferred constraint fails at the commit, and any other one before it.
      await until(() =>
        read().then(
          (reading) => reading.trapped !== null || ended.filter(({ outcome }) => outcome === 'error').length > 1,
        ),
      );
      await link.tap.release('deliver');
      expect([await refusing, (await lines()).at(-1)]).toEqual([refusal, `${shape}: error`]);

      await direct.sql('delete from seats');
      const success = [await bytesOf(() => book(client)), (await lines()).at(-1), 1];
      await direct.sql('delete from seats');
      await trap('hold-commit', shape);
      const { bytes } = seen;
      const booking = bytesOf(() => book(client));
      expect([await waiting(), await seats(), seen.bytes]).toMatchObject([{ canHoldCommit: true }, 0, bytes]);
      await link.tap.release('deliver');
      expect([await booking, (await lines()).at(-1), await seats()]).toEqual(success);
    });

    test('is lost with its connection', async () => {
      await trap('hold-commit', shape);
      const failing = expect(book(await open(link.port))).rejects.toThrow();
      await waiting();
      await link.tap.release('lose');
      await failing;
      await book(direct);
      expect(await seats()).toBe(1);
    });

    test('is not held after an error of the statement', async () => {
      const client = await open(link.port);
      await trap('hold-commit', shape);
      await expect(form === 'simple' ? client.sql(shape.replace('?', '0')) : client.sql(shape, [0])).rejects.toThrow(
        /constraint/i,
      );
      await book(client);
      expect([(await read()).trapped, await seats()]).toEqual([null, 1]);
    });
  });

  test('a call tells its comment, and that it was the victim of a deadlock', async () => {
    await direct.sql('insert into seats values (1), (2)');
    const clients = [await open(link.port), await open(link.port)];
    const remove = 'delete from seats where n = ? /*file=a.py*/';
    for (const [at, { sql }] of clients.entries()) await sql('begin').then(() => sql(remove, [1 + at]));
    await Promise.allSettled(clients.map(({ sql }, at) => sql(remove, [2 - at]).finally(() => sql('rollback'))));
    expect((await calls()).filter(({ error }) => error)).toMatchObject([{ error: 'deadlock', comment: 'file=a.py' }]);
  });

  test('a call tells that its table is missing', async () => {
    const { sql } = await open(link.port);
    await sql('select n from never_made').catch(() => undefined);
    // A driver reports an error before the last byte of its response.
    await sql('select 1');
    expect((await calls()).filter(({ error }) => error)).toMatchObject([{ error: 'missing-table' }]);
  });

  test('no commit is held where a transaction of the proxy would change the call', async () => {
    const { sql } = await open(link.port);
    await trap('hold-commit', 'delete from seats');
    for (const text of [
      'begin',
      'delete from seats',
      'commit',
      'select count(*) from seats',
      'truncate seats',
      ...unsafe,
    ])
      await sql(text);
    expect((await calls()).filter(({ canHoldCommit }) => canHoldCommit)).toEqual([]);
  });
}

export const [insert, select] = ['insert into notes values (?)', 'select * from notes where name = ?'];
export const ofSql = {
  add: [insert, /deadlock/i],
  count: [select, /timeout|interrupted/],
  commit: ['commit [insert notes]', /terminating connection|interrupted/],
} as const;
