import { expect, test } from 'vitest';
import { describeCommand } from './redis/shape.ts';
import { SqlSession } from './sql/session.ts';
import { parseSql } from './sql/statement.ts';

test.each([
  [
    'postgres',
    'SELECT "c"."Cents" /* a /* b */ */ FROM "public"."cards" c WHERE id=$1 -- x',
    'select c.cents from cards c where id = ?',
  ],
  [
    'postgres',
    "INSERT INTO t(a,b) VALUES (-1.5e3, E'\\''), (NULL, $x$'$x$) RETURNING id",
    'insert into t (a, b) values (?) returning id',
  ],
  [
    'postgres',
    "SELECT count(*) FROM t WHERE a IN ('a'::uuid,'b'::uuid) AND b IS NOT NULL",
    'select count(*) from t where a in (?::uuid) and b is not null',
  ],
  ['postgres', 'UPDATE t SET a=a-1, b=-2, c=ARRAY[1,2]', 'update t set a = a - ?, b = ?, c = array[?]'],
  ['postgres', 'ROLLBACK TO SAVEPOINT "s140_x1"', 'rollback to'],
  ['postgres', 'DECLARE "_curs_17" CURSOR FOR TABLE t', 'declare cursor for table t'],
  ['postgres', "ALTER ROLE me PASSWORD 'secret'", 'alter role me password ?'],
  [
    'mysql',
    "UPDATE `t` SET a = 'it\\'s;', b = \"x\", c = _binary'y', d = 0xFF # z",
    'update t set a = ?, b = ?, c = ?, d = ?',
  ],
  ['mysql-verbatim', "SELECT '\\', 'secret' FROM t", 'select ?, ? from t'],
  ['mysql', 'CREATE PROCEDURE p() BEGIN COMMIT; END', 'create procedure p () begin commit ; end'],
] as const)('the shape of %s: %s', (dialect, sql, shape) => {
  expect(parseSql(sql, dialect).map((statement) => statement.shape)).toEqual([shape]);
});

test.each([
  ['select * from a x, b join c on true for update of x', 'read', 'a b c', ''],
  ['select extract(year from day), "update" from a order by b, c', 'read', 'a', ''],
  ['select pg_advisory_lock(1)', 'read', '', ''],
  ['explain delete from a', 'read', 'a', ''],
  ['with x as (delete from a returning *) insert into b select * from x', 'write', 'a b', 'delete a, insert b'],
  ['with x as (select id from a for update skip locked) update b set c = 1 from x', 'write', 'b a', 'update b'],
  ['insert into a values (1) on conflict (id) do update set b = 1, c = 2', 'write', 'a', 'insert a'],
  ['create unique index if not exists i on a (b)', 'write', 'a', 'create a'],
  ['drop table if exists a', 'write', 'a', 'drop a'],
  ['do $$ begin end $$', 'write', '', 'do '],
  ['select 1 as ok', 'housekeeping', '', ''],
  ['rollback to s', 'housekeeping', '', ''],
  ['set search_path = a', 'housekeeping', '', ''],
])('%s is %s', (sql, ...expected) => {
  const { kind, touches, changes } = parseSql(sql, 'postgres')[0]!;
  expect([kind, touches.join(' '), changes.map(({ verb, table }) => `${verb} ${table}`).join(', ')]).toEqual(expected);
});

test.each([
  ['auth secret', 'AUTH'],
  ['hello 3 auth me secret', 'HELLO'],
  ['config set requirepass secret', 'CONFIG'],
  ['mset user:1 secret user:me@example.com secret', 'MSET user:#'],
  ['msetex 2 a secret b secret nx ex 5', 'MSETEX a b'],
  ['get lock:deadbeefdeadbeef', 'GET lock:#'],
  ['brpop low high 5', 'BRPOP high low'],
  ['evalsha abc 2 a b secret', 'EVAL a b'],
  ['xreadgroup group g me block 0 streams jobs >', 'XREADGROUP jobs'],
])('the shape of %s is %s', (command, shape) => {
  expect(describeCommand(command.split(' ')).shape).toBe(shape);
});

test('texts share a cached result only where they differ in values', () => {
  const texts = [
    "select 1 /* ' */ from a -- '",
    "select 1 /* ' */ from b -- '",
    'select 1 from "c 1"',
    'select 1 from "c 2"',
  ];
  expect(texts.flatMap((sql) => parseSql(sql, 'postgres')[0]!.touches)).toEqual(['a', 'b', 'c 1', 'c 2']);
  expect(parseSql("select 1, 'a' from t", 'mysql')).toBe(parseSql("select 22, 'b' from t", 'mysql'));
});

test.each([
  ['select charge($1)', true],
  ['select * from billing."Charge"(1)', true],
  ["select setval('s', 1)", true],
  ['select a from t where b in (select coalesce(public.lower(c)))', true],
  ['select count(*) filter (where a in (1)), pg_catalog.max(b::numeric(9)) from t join u using (id)', undefined],
  ["select 'charge(1)' from unnest($1) as t(a)", undefined],
  ['select pg_advisory_xact_lock(hashtext($1))', undefined],
  ['explain select charge(1)', undefined],
])('"%s" is a read that may write: %s', (sql, expected) => {
  const { kind, mayWrite } = new SqlSession('postgres').describe(parseSql(sql, 'postgres'));
  expect([kind, mayWrite]).toEqual(['read', expected]);
});

const update = 'update stock set amount = 1 returning item';

test.each([
  [`with u as (${update}) insert into stock select 1 where not exists (select from u)`, true],
  [`with u as materialized (${update}) select * from u where item > 1`, true],
  [`with u as (${update}), other as (select 1 where false) select * from other`, true],
  [`with d as (delete from carts), u as (${update}) select * from u`, true],
  ['with recursive n (a) as (insert into notes default values) delete from carts', true],
  [`with "U" as (${update}) select * from "U"`, false],
  ['with old as (select item from stock for update) delete from stock using old', false],
  [
    'with j as (select id from jobs for update skip locked), q as (update queues set a = 1) update jobs set a = 1',
    false,
  ],
  [update, false],
])('"%s" with a count of zero rows is a write: %s', (sql, isWrite) => {
  const end = { hasFailed: false, isInTransaction: false, error: undefined };

  const result = new SqlSession('postgres').settle(parseSql(sql, 'postgres'), [{ rows: 0 }], end);

  expect(result).toMatchObject({ isEmpty: !isWrite, isDurable: isWrite });
});

test.each([
  ['postgres', 'do $$ begin perform 1; end $$', true],
  ['mysql', 'call join_club(1)', true],
  ['mysql', 'do 0', undefined],
  ['postgres', 'begin; delete from notes; commit', undefined],
] as const)('in %s, "%s" has statements between which no hold fits: %s', (dialect, sql, expected) => {
  expect(new SqlSession(dialect).describe(parseSql(sql, dialect)).hasSeveralStatements).toBe(expected);
});
