import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import mysql from 'mysql2/promise';
import { beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { calls, ended, lines, link, server, trap, unchanged, until, withServer } from '../compliance/link.ts';
import { readerCompliance, sqlEdits } from '../compliance/reader.ts';
import { repairCompliance } from '../compliance/repairs.ts';
import { insert, ofSql, sqlCompliance } from '../compliance/sql.ts';
import { tapCompliance } from '../compliance/tap.ts';
import { MOST_ROWS } from '../state/mirror.ts';
import { host, mariadbd, run, startMariadb } from '../testing/servers.ts';

describe('MariaDB', needs(existsSync(mariadbd), 'MariaDB: apt-get install mariadb-server'), () => {
  async function open(port: number, compress = false) {
    const db = await mysql.createConnection({
      host,
      port,
      user: 'root',
      database: 'test',
      multipleStatements: true,
      compress,
    });
    db.on('error', () => {});
    return {
      db,
      add: (key: string) => db.execute('INSERT INTO `notes` VALUES (?)', [key]),
      count: async (key: string) => ((await db.query('SELECT * FROM notes WHERE name = ?', [key]))[0] as []).length,
      control: (word: string) => db.query(word),
      sql: async (text: string, values?: number[]) =>
        (await (values ? db.execute(text, values) : db.query(text)))[0] as [],
      kill: () => db.destroy(),
    };
  }
  withServer(startMariadb);
  tapCompliance(open, ofSql);
  // It holds a commit, which the link no longer does once a caller has asked for ROW_COUNT().
  repairCompliance(open, /deadlock/i);
  sqlCompliance(
    open,
    `create table seats (n int unique check (n > 0));
    create function book(seat int) returns int begin insert into seats values (seat); return seat; end`,
    ['lock tables seats write', 'delete from seats', 'unlock tables', 'select row_count()', 'delete from seats'],
  );
  beforeAll(async () => void (await (await open(server.port)).db.query('create table notes (name text)')));

  test('the transaction of a repair outlasts a caller that turns autocommit off and on, as Django does', async () => {
    const [{ sql }, other] = [await open(link.port), await open(server.port)];
    const count = async () => (await other.sql(`select * from notes where name = 'kept'`)).length;
    await link.tap.repair!({ locks: [], transactions: [{ first: insert, last: { shape: insert, occurrence: 2 } }] });
    const add = `insert into notes values ('kept')`;
    for (const text of ['set autocommit = 0', add, 'commit', 'set autocommit = 1']) await sql(text);
    expect(await count()).toBe(0);
    await sql(add);
    await link.tap.repair!(null);
    await sql(add);
    expect(await count()).toBe(3);
  });

  test('a prepared read locks its row under a repair, and no longer after it', async () => {
    const [{ sql }, other] = [await open(link.port), await open(server.port)];
    await other.sql('create table tills (id int primary key, cents int); insert into tills values (1, 7), (2, 8)');
    const read = 'select cents from tills where id = ?';
    async function readAndTry(id: number) {
      await sql('begin');
      const rows = await sql(read, [id]);
      const lock = other.sql(`select * from tills where id = ${id} for update nowait`);
      const isLocked = await lock.then(() => false).catch(() => true);
      await sql('commit');
      return [rows, isLocked];
    }

    await link.tap.repair!({ locks: [read], transactions: [] });
    expect([await readAndTry(1), await readAndTry(2)]).toEqual([
      [[{ cents: 7 }], true],
      [[{ cents: 8 }], true],
    ]);
    await link.tap.repair!(null);
    expect(await readAndTry(1)).toEqual([[{ cents: 7 }], false]);
  });

  test('its own client has transactions without BEGIN, which DDL commits', async () => {
    const script =
      "set autocommit = 0; insert into notes values ('it\\'s'); commit; delete from notes; create table more (a int)";
    await unchanged((port) =>
      run('mariadb', ['--no-defaults', '-h', host, `-P${port}`, '-uroot', 'test', '-e', script]),
    );
    expect(await lines()).toEqual([
      `${insert}: ok open`,
      'commit [insert notes]: ok durable',
      'delete from notes: ok open',
      'create table more (a int): ok durable',
    ]);
  });

  test('a commit fails as one does that is interrupted while it waits for a backup', async () => {
    const [real, backup, tapped] = [await open(server.port), await open(server.port), await open(link.port)];
    async function endOf({ sql }: typeof real) {
      const { errno, message, sqlState } = await sql('commit').catch((error) => error);
      const after = await sql("select @@in_transaction as open, count(*) as kept from notes where name = 'cut'");
      return { errno, message, sqlState, after };
    }
    await real.sql("begin; insert into notes values ('cut')");
    await backup.sql('flush tables with read lock');
    const ending = endOf(real);
    const waiting = "select 1 from information_schema.processlist where info = 'commit' and state like 'Waiting%'";
    await until(async () => (await backup.sql(waiting)).length);
    await backup.sql(`kill query ${real.db.threadId}`);
    const expected = await ending;
    await backup.sql('unlock tables');
    await tapped.sql("begin; insert into notes values ('cut')");
    await trap('error', 'commit [insert notes]');

    expect(expected).toMatchObject({ errno: 1317, after: [{ open: 0, kept: 0 }] });
    expect(await endOf(tapped)).toEqual(expected);
  });

  test('a write to a row that has changed since the snapshot is a conflict, and ends its transaction', async () => {
    const [tapped, other] = [await open(link.port), await open(server.port)];
    await other.sql('create table pots (id int primary key, cents int); insert into pots values (1, 0)');
    await tapped.sql(
      "set innodb_snapshot_isolation = on; begin; insert into notes values ('stale'); select * from pots",
    );
    await other.sql('update pots set cents = 1');

    await expect(tapped.sql('update pots set cents = 2')).rejects.toMatchObject({ errno: 1020 });
    expect((await calls()).at(-1)).toMatchObject({ error: 'serialization', isInTransaction: false, isDurable: false });
    expect(
      await tapped.sql("select @@in_transaction as open, count(*) as kept from notes where name = 'stale'"),
    ).toEqual([{ open: 0, kept: 0 }]);
    await tapped.sql('commit');
    expect((await calls()).filter(({ isDurable }) => isDurable)).toEqual([]);
  });

  test.each([
    ['do 0', 'delete from notes', 1213],
    ['do 0', 'select * from notes; delete from notes', 1317],
    ['do 0', 'truncate notes', 1317],
    ['lock tables notes write', 'delete from notes', 1317],
  ])('after "%s", the query "%s" gets error %i', async (before, query, errno) => {
    const { sql } = await open(link.port);
    await sql(before);
    await trap('error', query);

    await expect(sql(query)).rejects.toMatchObject({ errno });
    await sql('unlock tables');
  });

  test('packets of 16 MB, a local file and several results stay paired', async () => {
    await unchanged(async (port) => {
      const { db } = await open(port);
      await db.execute('select concat(?)', ['x'.repeat(2 ** 24 + 1)]);
      const infileStreamFactory = () => Readable.from(Array(300).fill(Buffer.from('\x03row\n')));
      await db.query({ sql: "load data local infile 'rows' into table notes", infileStreamFactory });
      await db.query('select * from notes; delete from notes');
    });
    expect(await lines()).toEqual([
      'select concat (?): ok',
      'load data local infile ? into table notes: ok durable',
      'select * from notes; delete from notes: ok durable',
    ]);
  });

  test('a compressed connection passes, as turns of bytes', async () => {
    await unchanged(async (port) => (await open(port, true)).add('a'));
    expect([ended.at(-1), await link.links.calls.traffic()]).toMatchObject([
      { shape: 'a turn of bytes' },
      [{ protocol: 'unknown' }],
    ]);
  });

  const execute = async (text: string) => (await open(server.port)).db.query(text);
  const { reader, valuesBy, skipsUnchanged } = readerCompliance({
    protocol: 'mysql',
    database: 'test',
    execute,
    edits: sqlEdits,
    flood: [`create table large engine = myisam select seq from seq_0_to_${MOST_ROWS}`, 'drop table large'],
    sessionState: /^(set|prepare|use|lock)/,
  });

  skipsUnchanged(async () => {
    const { db } = await open(server.port);
    return (text) => db.query(text);
  }, [
    'create trigger grow after insert on roots for each row delete from wide where id = new.id',
    'insert into roots values (2)',
    'flush binary logs; delete from wide where id = 3',
    'set binlog_format = statement; delete from wide where id = 4',
    'set sql_log_bin = 0; delete from wide where id = 5',
  ]);

  test('the reader shows the current rows of a system-versioned table', async () => {
    await execute(
      'create table kept (id int primary key, value int) with system versioning; insert into kept values (1, 1)',
    );
    expect(await valuesBy('update kept set value = 2')).toEqual(['kept 1>2']);
  });

  test('the reader counts the named locks that calls have taken, until their release', async () => {
    const [{ db }, { store }] = [await open(link.port), await reader()];
    expect(await store.sessionLocks!()).toBe(0);
    await db.query('select get_lock(?, 1)', ["Zoë's"]);
    await db.execute('select ?, GET_LOCK(?, ?)', [null, 'x'.repeat(100), 1]);
    await db.execute("select get_lock(concat('account-', ?), 1)", [7]);
    for (const call of await calls()) store.onCall!(call);
    expect(await store.sessionLocks!()).toBe(3);
    await db.query("do release_lock('account-7')");
    expect(await store.sessionLocks!()).toBe(2);
  });
});
