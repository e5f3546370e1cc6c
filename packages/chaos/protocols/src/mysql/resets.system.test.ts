import { existsSync } from 'node:fs';
import mysql, { type RowDataPacket } from 'mysql2/promise';
import { describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, withServer } from '../compliance/link.ts';
import { resetCompliance, sqlUsers } from '../compliance/resets.ts';
import { host, mariadbd, run, startMariadb } from '../testing/servers.ts';

const schema = `create table cards (id int auto_increment primary key, name varchar(9) charset latin1 unique comment 'it''s,\\n)', cents int default 1,
    twice int as (cents * 2) stored, constraint positive check (cents > 0));
  create table \`odd lines\` (id serial, card int, body text, fulltext (body), constraint owner foreign key (card) references cards (id) on delete cascade);
  create table parts (n int) engine = myisam partition by hash (n) partitions 2;
  create function one() returns int return 1; create procedure clear() delete from parts;
  create view named as select name, one() from cards; create view above as select name from named;
  create trigger a before insert on cards for each row set new.cents = new.cents * 2;
  create trigger b before insert on cards for each row precedes a begin set new.cents = new.cents + 1; end;
  insert into cards (name) values ('é'); insert into \`odd lines\` (card) values (1); insert into parts values (1), (2)`;

describe('MariaDB', needs(existsSync(mariadbd), 'MariaDB: apt-get install mariadb-server'), () => {
  withServer(startMariadb);
  async function execute(text: string, database = 'shop') {
    const db = await mysql.createConnection({
      host,
      port: server.port,
      user: 'root',
      database,
      multipleStatements: true,
    });
    return (await db.query<RowDataPacket[]>(text).finally(() => db.end()))[0];
  }
  const dropDatabase = () => execute('drop database if exists shop', '');
  const open = resetCompliance({
    protocol: 'mysql',
    execute,
    createDatabase: () => execute('create database shop collate utf8mb4_bin', ''),
    dropDatabase,
    schema,
    changes: [
      `drop index name on cards; insert into cards (name) values ('é')`,
      'alter table `odd lines` drop foreign key owner',
      'alter table cards drop constraint positive',
      'alter table cards add more int',
      'drop trigger b',
      'drop view named; drop function one',
    ],
    async dump() {
      const words = [
        '--no-defaults',
        `-h${host}`,
        `-P${server.port}`,
        '-uroot',
        '-dR',
        '--compact',
        '--skip-triggers',
        '-B',
        'shop',
      ];
      return (await run('mariadb-dump', words)).stdout.replace(/ AUTO_INCREMENT=\d+/g, '');
    },
    users: sqlUsers,
    leftOut: ['create table kept (n int) with system versioning', ['the history of the table shop.kept']],
  });

  test('a restored database gives out new ids, and its triggers keep their order', async () => {
    const rewind = await (await open(schema, 'create sequence numbers nocache; do nextval(numbers)')).checkpoint();
    await dropDatabase().then(rewind);
    expect(await execute('insert into cards (name) values (nextval(numbers)) returning id, name, cents')).toEqual([
      { id: 2, name: '2', cents: 4 },
    ]);
  });

  test('the reader and the rewinder survive the end of their sessions and their database', async () => {
    const { checkpoint, rows } = await open(sqlUsers.create, sqlUsers.add);
    const [rewind, original] = [await checkpoint(), await rows()];
    for (const { id } of await execute(`select id from information_schema.processlist where db = 'shop'`, ''))
      await execute(`kill ${id}`, '');
    expect(await dropDatabase().then(rewind).then(rows)).toEqual(original);
  });
});
