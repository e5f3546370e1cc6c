import { existsSync } from 'node:fs';
import type { TracedCall } from '@qflow/core';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, until, withServer } from '../compliance/link.ts';
import { resetCompliance, sqlUsers } from '../compliance/resets.ts';
import { host, postgresProgram, run, startPostgres } from '../testing/servers.ts';
import { connectTo } from './databases.ts';

const schema = `create extension citext; create schema "Odd one" authorization clerk; create type state as enum ('open', 'it''s');
  alter database shop set search_path = public, "Odd one"; alter database shop set work_mem = '5MB';
  create domain cents as int not null default 0 check (value >= 0); create type pair as (a state, b text collate "C");
  create table cards (id serial primary key, name citext unique, state state default 'open', cents cents, pair pair,
    twice int generated always as (id * 2) stored, check (id < 99)) with (fillfactor = 90);
  create unlogged table "Odd one"."Lines" (id bigint generated always as identity (start 5), card int references cards deferrable,
    span int4range, exclude using gist (span with &&));
  create unique index open_cards on cards (lower(name)) where state = 'open';
  create table parts (n int primary key check (n > 0), card int default 1 references cards) partition by list (n);
  create table one partition of parts for values in (1); create table rest partition of parts default; create index on parts (card);
  create function first() returns cards language sql as 'select * from cards';
  create function pass() returns trigger language plpgsql as 'begin return new; end';
  create trigger pass before insert on parts for each row execute function pass();
  create trigger off before insert on cards for each row execute function pass(); alter table cards disable trigger off;
  create view named as select id, name from cards group by id; create view above as table named;
  create rule kept as on delete to named do instead nothing;
  alter table cards enable row level security; create policy own on cards for update to clerk using (id = 1);
  grant select, insert, update (name) on cards to clerk; grant usage on cards_id_seq to clerk; revoke all on function first from public;
  alter table parts owner to clerk;
  insert into cards (name, pair) values ('Ada', ('open', 'b')); insert into "Odd one"."Lines" (card) values (1); insert into parts values (1), (2);
  create materialized view total as select count(*) from above; create unique index on total (count)`;

describe('PostgreSQL', needs(existsSync(postgresProgram('initdb')), 'PostgreSQL: apt-get install postgresql'), () => {
  withServer(startPostgres);
  const urlOf = (database: string) => `postgres://postgres@${host}:${server.port}/${database}`;
  async function execute(text: string, database = 'shop') {
    const db = await connectTo(new URL(urlOf(database)));
    return (await db.query(text).finally(() => db.end())).rows;
  }
  async function administer(...commands: readonly string[]): Promise<void> {
    for (const command of commands) await execute(command, 'postgres');
  }
  beforeAll(() => administer('create role clerk'));
  const open = resetCompliance({
    protocol: 'postgres',
    execute,
    createDatabase: () => administer('create database shop'),
    dropDatabase: () => administer('drop database if exists shop'),
    schema,
    changes: [
      'drop index open_cards',
      'alter table cards drop constraint cards_pkey cascade; insert into cards (id) values (1)',
      'alter table cards rename column cents to euros',
      `alter type state add value 'closed'`,
      'alter sequence cards_id_seq increment 2',
      'grant delete on cards to clerk',
      'drop table one',
      'drop function pass cascade',
      'drop extension citext cascade',
      'drop schema public cascade',
    ],
    dump: async () =>
      (await run(postgresProgram('pg_dump'), ['-sC', '--no-comments', urlOf('shop')])).stdout.replace(/^\\.*/gm, ''),
    users: sqlUsers,
    leftOut: [
      `select lo_create(0); create materialized view total as select 1; create foreign data wrapper none_at_all;
      create server far foreign data wrapper none_at_all; create foreign table remote (n int) server far`,
      ['the large objects', 'the foreign table remote', 'the materialized view total'],
    ],
  });

  test('a database can be copied, renamed and replaced while the reader never pauses', async () => {
    const { checkpoint, rows } = await open(sqlUsers.create, sqlUsers.add);
    const rewind = await checkpoint();
    await Promise.all([
      administer('create database copy template shop', 'drop database shop', 'alter database copy rename to shop').then(
        () => execute(sqlUsers.add),
      ),
      until(async () => (await rows()).filter((row) => row.startsWith('users')).length === 2),
    ]);
    expect(await rewind().then(rows)).toEqual(['users {"name":1}']);
  });

  test.each([
    `select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid() and datname is not null`,
    'drop database shop with (force)',
  ])('the reader and the rewinder survive "%s"', async (command) => {
    const { checkpoint, rows } = await open(sqlUsers.create, sqlUsers.add);
    const [rewind, original] = [await checkpoint(), await rows()];
    await execute(sqlUsers.add);
    expect(await administer(command).then(rewind).then(rows)).toEqual(original);
  });

  test('twenty new databases are read and rewound', async () => {
    const { checkpoint, rows } = await open(sqlUsers.create, sqlUsers.add);
    const rewind = await checkpoint();
    const names = Array.from({ length: 20 }, (_, at) => `tenant${at}`);
    onTestFinished(() => administer(...names.map((name) => `drop database ${name} with (force)`)), 60_000);
    await administer(...names.map((name) => `create database ${name} template shop`));
    expect(await rows()).toEqual(expect.arrayContaining(names.map((name) => `${name}.users {"name":1}`)));
    expect(await rewind().then(rows)).toHaveLength(1);
  });

  test('a restored table gives out new ids, keeps a check that the server rewords, and serves a prepared statement', async () => {
    const insert = { name: 'add', text: 'insert into tickets (kind) values ($1) returning id' };
    const { checkpoint } = await open(`create table tickets (id serial, kind varchar(9) check (kind in ('a', 'b')))`);
    const db = await connectTo(new URL(urlOf('shop')));
    onTestFinished(() => db.end());
    const rewind = await db.query(insert, ['a']).then(checkpoint);
    await execute('drop table tickets').then(rewind);
    expect((await db.query(insert, ['b'])).rows).toEqual([{ id: 2 }]);
    await expect(db.query(insert, ['c'])).rejects.toMatchObject({ code: '23514' });
  });

  test('a rewind names an object that it cannot create', async () => {
    const rewind = await (await open('create aggregate plus (int) (sfunc = int4pl, stype = int)')).checkpoint();
    await expect(execute('drop aggregate plus (int)').then(rewind)).rejects.toThrow(
      /^the aggregate public.plus.* cannot be restored/,
    );
  });

  test('the reader names the written places that it does not read', async () => {
    const { store } =
      await open(`create foreign data wrapper none_at_all; create server far foreign data wrapper none_at_all;
      create foreign table remote (n int) server far; create foreign table ignored (n int) server far; create view shown as select 1`);
    await store.refresh();
    const lacks = (call: Partial<TracedCall>) =>
      store.lacks!({ shape: '', writes: [], database: 'shop', ...call } as TracedCall);
    expect(lacks({ writes: ['remote'] })).toBe('the foreign table remote');
    expect(lacks({ writes: ['users'], database: 'template1' })).toBe('the database template1');
    expect(lacks({ shape: 'select lo_put(?)' })).toBe('large objects (pg_largeobject)');
    expect(lacks({ writes: ['ignored', 'shown', 'unknown'] })).toBeUndefined();
  });
});
