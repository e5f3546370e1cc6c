import { existsSync } from 'node:fs';
import PgClient from 'pg/lib/client.js';
import { describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, withServer } from '../compliance/link.ts';
import { rewinderCompliance, sqlStories } from '../compliance/rewinder.ts';
import { host, postgresProgram, startPostgres } from '../testing/servers.ts';

describe('PostgreSQL', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  withServer(startPostgres);
  async function execute(text: string) {
    const db = new PgClient({ host, port: server.port, user: 'postgres' });
    await db.connect();
    onTestFinished(() => db.end());
    return (await db.query(text)).rows;
  }
  const checkpoint = rewinderCompliance({
    protocol: 'postgres',
    database: 'postgres',
    execute,
    stories: {
      ...sqlStories,
      'the work of a trigger': [
        `create table sales (n int); create table audit (event text); insert into sales values (1);
        create function note() returns trigger language plpgsql as 'begin insert into audit values (tg_op); return null; end';
        create trigger note after insert or delete on sales for each row execute function note()`,
        'delete from sales; insert into sales values (2)',
      ],
      'a move between partitions, and its view': [
        `create table parts (n int) partition by list (n); create table one partition of parts for values in (1);
        create table rest partition of parts default; insert into parts values (1), (2);
        create materialized view total as select sum(n) from parts`,
        'update parts set n = 3 where n = 1; refresh materialized view total',
      ],
      'values of many types, in a table with the name of a type': [
        String.raw`create table line (r int, "Odd ""name" bytea, j jsonb check (j is not null), f float, a text[], t timestamptz, gone int);
        alter table line drop gone; insert into line values (1, '\x00ff', 'null', 0.1::float + 0.2, array['a"\', null], now())`,
        'delete from line',
      ],
    },
  });

  test('a sequence goes on after a rewind, also where a test has restarted it', async () => {
    const insert = 'insert into tickets default values returning id';
    await execute(`create table tickets (id int generated always as identity primary key); ${insert}`);
    const rewind = await checkpoint();
    await execute(insert).then(rewind);
    await execute('truncate tickets restart identity').then(rewind);
    await execute(insert);
    expect(await execute('table tickets')).toEqual([{ id: 1 }, { id: 3 }]);
  });
});
