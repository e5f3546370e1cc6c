import { expect, test } from 'vitest';
import type { Call } from '../../instruments/trace/call.ts';
import { calls } from '../../testing/shorthand.ts';
import { locksInGivenOrder, locksInSortedOrder, meetsOneRow, unsortedStatementsIn } from './statements.ts';

const [, inTransaction] = calls('begin', 'write pages');
const call = (shape: string): Call => ({ ...inTransaction!, shape });

const UNSORTED = 'update pages set views = ? where site = ?';
const SORTED_LOCK = 'select id from pages where site = ? order by id for update';

test.each([
  ['insert into pages values (?) on conflict (slug) do update set views = ?', true],
  ['update pages set views = v.views from (values (?)) v (id, views) where pages.id = v.id', true],
  ['insert into pages values (?) on conflict do nothing', false],
  [UNSORTED, false],
])('"%s" locks in the order of its values: %s', (shape, expected) => {
  expect(locksInGivenOrder(call(shape))).toBe(expected);
});

test.each([
  [SORTED_LOCK, true],
  [`update pages set views = ? where id in (${SORTED_LOCK})`, true],
  [`${SORTED_LOCK} skip locked`, false],
  ['select id from pages where pages.id = ? order by id for update', false],
  ['select id from pages where site = ? for update', false],
])('"%s" waits for several rows in a sorted order: %s', (shape, expected) => {
  expect(locksInSortedOrder(call(shape))).toBe(expected);
});

test.each([
  [[UNSORTED], 1],
  [['delete from pages where id in (?)'], 1],
  [['update pages set views = ? where id = ? or site = ?'], 1],
  [['update pages set views = ? where (pages.id = ? and site = ?)'], 0],
  [[`update pages set views = ? where id in (${SORTED_LOCK})`], 0],
  [[SORTED_LOCK, UNSORTED], 0],
])('the transaction %j has %i unsorted statements', (shapes, count) => {
  expect(unsortedStatementsIn(shapes.map(call))).toHaveLength(count);
});

test('the sorted lock of an earlier transaction protects nothing', () => {
  const lock = { ...call(SORTED_LOCK), isInTransaction: false };

  expect(unsortedStatementsIn([lock, call(UNSORTED)])).toHaveLength(1);
});

test.each([
  ['site = ? and pages.slug = ?', 'UNIQUE INDEX ON public."Pages" USING btree (site, "Slug")', true],
  ['site = ?', 'UNIQUE INDEX ON public.pages USING btree (site, slug)', false],
  ['site = ? or slug = ?', 'UNIQUE INDEX ON public.pages USING btree (site, slug)', false],
  ['site = ?', 'INDEX ON public.pages USING btree (site)', false],
  ['site = ?', 'UNIQUE INDEX ON public.pages USING btree (site) WHERE is_home', false],
  ['site = ?', 'UNIQUE INDEX ON public.themes USING btree (site)', false],
])('"where %s" beside %s meets one row: %s', (conditions, definition, expected) => {
  expect(meetsOneRow(call(`delete from pages where ${conditions}`), [definition])).toBe(expected);
});
