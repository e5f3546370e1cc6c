import * as fc from 'fast-check';
import { loadModule, parseSync } from 'libpg-query';
import { beforeAll, describe, expect, test } from 'vitest';
import { parseSql } from './statement.ts';
import type { Dialect } from './tokens.ts';

const sorted = (names: Iterable<string>): readonly string[] => [...new Set(names)].sort();

function classified(sql: string, dialect: Dialect) {
  const { touches, changes } = parseSql(sql, dialect)[0]!;
  return { touched: sorted(touches), changed: sorted(changes.map(({ table }) => table)) };
}

// biome-ignore lint/suspicious/noExplicitAny: the walk takes any node of the tree.
type Node = any;

const nameOf = ({ schemaname, relname }: Node): string => [schemaname, relname].filter(Boolean).join('.');

function targetsOf(kind: string, node: Node): readonly string[] {
  if (/^(Insert|Update|Delete|Merge|Create|AlterTable|Index)Stmt$/.test(kind)) return [nameOf(node.relation)];
  if (kind === 'CopyStmt' && node.is_from) return [nameOf(node.relation)];
  if (kind === 'intoClause') return [nameOf(node.rel)];
  if (kind === 'TruncateStmt') return node.relations.map(({ RangeVar }: Node) => nameOf(RangeVar));
  if (kind !== 'DropStmt') return [];
  return node.objects.map(({ List }: Node) => List.items.map((item: Node) => item.String.sval).join('.'));
}

/** The tables in the tree of PostgreSQL's own parser. */
function parsed(sql: string) {
  const read: string[] = [];
  const changed: string[] = [];
  function walk(kind: string, node: Node, queries: readonly string[]): void {
    // FOR UPDATE OF names aliases.
    if (typeof node !== 'object' || kind === 'lockingClause') return;
    changed.push(...targetsOf(kind, node));
    if (node.relname !== undefined && !queries.includes(nameOf(node))) read.push(nameOf(node));
    const { withClause: { ctes = [], recursive = false } = {}, ...rest } = node;
    const names = ctes.map(({ CommonTableExpr }: Node) => CommonTableExpr.ctename);
    for (const [at, query] of ctes.entries())
      walk('', query, [...queries, ...(recursive ? names : names.slice(0, at))]);
    for (const [key, child] of Object.entries(rest)) walk(key, child, [...queries, ...names]);
  }
  walk('', parseSync(sql), []);
  return { touched: sorted([...read, ...changed]), changed: sorted(changed) };
}

/** A, B and C stand for names. */
const statements = [
  'select * from A x, B join C on true for update of x',
  'select * from A left join B using (id), C order by 1, 2',
  'select * from (A join (B cross join C) on true)',
  'select * from ((select 1 from A) union (select 1 from B)) x, C',
  'select * from A, lateral (select 1 from B) y, unnest(array[1]) with ordinality as z (v, n), only C',
  'select * from rows from (f(1), g(2)) x, A',
  'select * from (values (1), (2)) x, A',
  'select extract(year from B), C is distinct from B, 1 as from from A group by B, C',
  'select * from A where (B is null) and exists (select from C)',
  'select * from A join B on (C > 1), C',
  'select now()::timestamp with time zone, B from A',
  'select 1 from A union all select 1 from B except table C',
  'select * into A from B',
  'select * into temp table A from B',
  'table A',
  'with A as (select * from A) select * from A, B',
  'with recursive A (n) as (select 1 from B union select n from A) select * from A',
  'with A as materialized (delete from B returning *), x as (select * from A) insert into C select * from x',
  'with x as (update A set B = 1 returning *) select * from x join C on true',
  'select * from (with A as (select 1) select * from A) x, A',
  'insert into A (B, C) values (1, 2) on conflict (B) do update set B = 1, C = 2',
  'insert into A as x select * from B, C on conflict do nothing returning A, B',
  'insert into A with B as (select * from C) select * from B',
  'insert into A table B',
  'insert into shop.A default values',
  'update A set B = 1, C = 2',
  'update only A as x set B = (select 1 from B) from C join shop.B on true where true returning A, B',
  'update A set v = 1 from B, C',
  'delete from A',
  'delete from only A x using B, C where true',
  'delete from A using B join C using (id)',
  'delete from A using (select * from B) x returning B, C',
  'merge into A using B on true when matched then update set B = 1, C = 2 when not matched then insert (B, C) values (1, 2)',
  'merge into A x using (select * from B) y on true when matched then delete',
  'explain (analyze) update A set B = 1',
  'declare x cursor with hold for select * from A, B',
  'copy A (B, C) from stdin with (format csv)',
  'copy A to stdout',
  'copy (select * from A, B) to stdout',
  'copy (delete from A returning *) to stdout',
  'lock A',
  'lock table A, only B in share mode',
  'truncate A, B',
  'truncate table only A, shop.B *, C restart identity cascade',
  'drop table A, B cascade',
  'drop table if exists A, B, C',
  'create table A (B int, C int)',
  'create unlogged table if not exists A (B int)',
  'alter table if exists only A add B int',
  'create unique index concurrently if not exists x on only A (B, C)',
];

/** Each is a keyword of a dialect, and PostgreSQL takes it as the name of a table. */
const keywords =
  `begin by cascade commit conflict copy cursor declare delayed delete dual duplicate exists explain if ignore index insert
  key lock low_priority materialized merge no policy quick recursive replace rows set share stdin straight_join tables temp time trigger
  truncate update values view`.split(/\s+/);

const filled = (statement: string, names: readonly string[]): string =>
  statement.replace(/\b[ABC]\b/g, (letter) => names['ABC'.indexOf(letter)]!);

describe('in PostgreSQL, the tables are those that its parser finds', () => {
  beforeAll(() => loadModule());

  test.each(statements)('%s', (statement) => {
    const plain = ['a', 'b', 'c'];
    const withKeyword = keywords.flatMap((keyword) => plain.map((_, at) => plain.with(at, keyword)));

    for (const names of [plain, ['"select"', '"from"', '"table"'], ...withKeyword]) {
      const sql = filled(statement, names);
      expect(classified(sql, 'postgres'), sql).toEqual(parsed(sql));
    }
  });

  test('also where all names are keywords', async () => {
    const names = fc.shuffledSubarray(keywords, { minLength: 3, maxLength: 3 });

    await fc.assert(
      fc.property(fc.constantFrom(...statements), names, (statement, three) => {
        const sql = filled(statement, three);
        expect(classified(sql, 'postgres'), sql).toEqual(parsed(sql));
      }),
    );
  });
});

test.each([
  ['update a join b on a.id = b.id set b.v = 1', 'b', 'a b'],
  ['update ignore a x, `b` as `y` set x.v = if(x.v, 1, 2), `y`.`v` = 2 where x.v in (select v from c)', 'a b', 'a b c'],
  ['update (a b join b a on true) set a.v = 1', 'b', 'a b'],
  ['update shop.a left join shop.b using (id) set shop.b.v = 1 order by a.v, a.w', 'b', 'a b'],
  ['update a join (select id from b x) x on true set v = 1', 'a', 'a b'],
  ['update a force index for join (i), b set b.v = 1', 'b', 'a b'],
  ['delete x from a join b x on true', 'b', 'a b'],
  ['delete low_priority quick x.*, `b` from a as x straight_join b join c', 'a b', 'a b c'],
  ['delete from x, y using a x join b y using (id) join c', 'a b', 'a b c'],
  ['delete from quick where id in (select id from b)', 'quick', 'b quick'],
  ['insert into a select * from b, duplicate on duplicate key update v = 1, w = 2', 'a', 'a b duplicate'],
  ['insert ignore into a values (1) on duplicate key update b = 1', 'a', 'a'],
  ['replace low_priority only set v = 1', 'only', 'only'],
  ['with x as (select id from b) update a join x using (id) set a.v = 1', 'a', 'a b'],
  ['set statement max_statement_time = 1 for update a set v = 1', 'a', 'a'],
  ['select replace(v, 1, 2) from dual, a into @v, @w', '', 'a'],
  ['lock tables a write, tables read', '', 'a tables'],
])('in MySQL, "%s" changes "%s" among "%s"', (sql, ...expected) => {
  const { changed, touched } = classified(sql, 'mysql');

  expect([changed.join(' '), touched.join(' ')]).toEqual(expected);
});
