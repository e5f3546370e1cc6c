import { existsSync } from 'node:fs';
// The index of pg does not load under the export conditions of our tests.
import PgClient from 'pg/lib/client.js';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { lines, link, server, trap, unchanged, withServer } from '../compliance/link.ts';
import { readerCompliance, sqlEdits } from '../compliance/reader.ts';
import { repairCompliance } from '../compliance/repairs.ts';
import { ofSql, sqlCompliance } from '../compliance/sql.ts';
import { tapCompliance } from '../compliance/tap.ts';
import { MOST_ROWS } from '../state/mirror.ts';
import { host, pgbouncer, postgresProgram, run, startPgbouncer, startPostgres } from '../testing/servers.ts';

describe('PostgreSQL', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  const url = (port: number) => `postgres://postgres@${host}:${port}`;
  async function open(port: number) {
    const db = new PgClient(url(port)).on('error', () => {});
    await db.connect();
    return {
      db,
      add: (key: string) => db.query({ name: 'add', text: 'INSERT INTO public."notes" VALUES ($1)', values: [key] }),
      count: async (key: string) => (await db.query(`SELECT * FROM notes WHERE name = '${key}'`)).rows.length,
      control: (word: string) => db.query(word),
      sql: async (text: string, values?: number[]) => (await db.query(text.replace('?', '$$1'), values)).rows,
      kill: () => db.connection.stream.destroy(),
    };
  }
  withServer(startPostgres);
  tapCompliance(open, { ...ofSql, commitEndsSession: true });
  sqlCompliance(
    open,
    `create table seats (n int check (n > 0) unique deferrable initially deferred);
    create function book(int) returns int language sql as 'insert into seats values ($1) returning n'`,
    ['vacuum seats', 'do $$ begin commit; end $$'],
  );
  repairCompliance(open, /could not serialize/);
  beforeAll(async () => void (await (await open(server.port)).db.query('create table notes (name text)')));

  test('a statement that was prepared before a repair locks only while that lasts', async () => {
    const [{ db, add }, other] = [await open(link.port), await open(server.port)];
    const read = { name: 'read', text: 'select name from notes where name = $1', values: ['kept'] };
    async function locks(): Promise<boolean> {
      await db.query('begin');
      expect((await db.query(read)).rows).toEqual([{ name: 'kept' }]);
      const free = await other.sql(`select from notes where name = 'kept' for update skip locked`);
      await db.query('commit');
      return free.length === 0;
    }
    await add('kept');
    const before = await locks();
    await link.tap.repair!({ locks: ['select name from notes where name = ?'], transactions: [] });
    const during = await locks();
    await link.tap.repair!(null);
    expect([before, during, await locks()]).toEqual([false, true, false]);
  });

  test('a BEGIN in the failed batch still runs, and its isolation level chooses the error', async () => {
    const { db } = await open(link.port);
    const batch = 'begin isolation level serializable; delete from notes';
    await trap('error', batch);
    await expect(db.query(batch)).rejects.toMatchObject({ code: '40001' });
    await expect(db.query('select 1')).rejects.toMatchObject({ code: '25P02' });
    await db.query('commit');
    expect(await lines()).toEqual([`${batch}: error open`, 'commit [delete notes]: error']);
  });

  test('psycopg2 copies, listens and polls', async () => {
    const script = `import io, sys, psycopg2
db = psycopg2.connect(sys.argv[1]); c = db.cursor()
c.copy_expert('copy notes from stdin', io.StringIO('row\\n' * 50000))
c.execute('listen news'); c.execute('notify news'); db.commit()
c.execute('delete from notes where name = %s', ['x' * 100000]); db.commit(); assert db.notifies`;
    await unchanged((port) => run('/usr/bin/python3', ['-c', script, url(port)]));
    expect((await lines()).filter((one) => !one.startsWith('begin'))).toEqual([
      'copy notes from stdin: ok open',
      'notify news: ok open',
      'commit [copy notes, notify news]: ok durable',
      'delete from notes where name = ?: ok empty open',
      'commit [delete notes]: ok empty',
    ]);
  });

  const execute = async (text: string) => (await open(server.port)).db.query(text);
  const { reader, valuesBy, skipsUnchanged } = readerCompliance({
    protocol: 'postgres',
    database: 'postgres',
    execute,
    edits: sqlEdits,
    flood: [`create unlogged table large as select generate_series(0, ${MOST_ROWS})`, 'drop table large'],
    sessionState: /^(set|prepare|listen)/,
  });

  skipsUnchanged(async () => {
    const { db } = await open(server.port);
    return (text) => db.query(text);
  }, [
    'update wide set value = 2 where id < 500',
    'select pg_switch_wal(); delete from wide where id = 2',
    'set synchronous_commit = off; delete from wide where id = 3',
    'alter table wide set unlogged',
    'delete from wide where id = 4',
  ]);

  test('the reader folds partitions into their parent, unless one is ignored', async () => {
    await execute(`create table parts (value int) partition by list (value);
      create table first partition of parts for values in (1); create table rest partition of parts default`);
    const fill = 'insert into parts values (1), (2)';
    expect(await valuesBy(fill)).toEqual(['parts >1', 'parts >2']);
    expect(await valuesBy('truncate first')).toEqual(['parts 1>']);
    expect(await valuesBy(fill, { isIgnored: (table) => table === 'rest' })).toEqual(['parts >1']);
  });

  test('the reader shows only the new rows of a materialized view', async () => {
    await execute(
      'create table base as select 2 as value; create materialized view sorted as table base order by 1 with no data',
    );
    expect(await valuesBy('refresh materialized view sorted')).toEqual(['sorted >2']);
    expect(await valuesBy('insert into base values (1); refresh materialized view sorted')).toEqual([
      'base >1',
      'sorted >1',
    ]);
  });

  test(
    'the next client of a pooler finds the session as it was',
    needs(existsSync(pgbouncer), 'PgBouncer: apt-get install pgbouncer'),
    async () => {
      await execute('create database unlisted');
      const pooler = await startPgbouncer(server);
      onTestFinished(pooler.stop);
      const { sql } = await open(pooler.port);
      const state = () =>
        sql(
          `select pg_backend_pid(), name, setting from pg_settings union all select 0, name, '' from pg_prepared_statements`,
        );
      const before = await state();
      await (await reader(pooler.port)).store.refresh();
      expect(await state()).toEqual(before);
    },
  );
});
