import { expect, test } from 'vitest';
import type { Change } from '../../instruments/state/stores.ts';
import { statementOf } from '../../instruments/trace/statement.ts';
import { rowOf } from '../../testing/exchanges.ts';
import { foreignKeys, replayOn, rowsWith, statements } from '../../testing/replays.ts';
import { accessOfReplay as accessOf, accessOfCalls, accessOfStatements } from './access.ts';
import { ACROSS_TESTS, type Conflict, conflictOf, REASONS, ranked, WITHIN_TEST } from './conflict.ts';
import { haveCommonRow } from './rows.ts';

const rows = rowsWith({ carts: [{ id: 1 }, { id: 2 }], users: [{ id: 7 }] }, 'lines.cart_id carts');
const entry = (path: string, changes: readonly Change[], ...sql: string[]) => replayOn(rows, { path, sql, changes });
const edit = (table: string, column: string, id = 1) => rowOf(table, { id, [column]: 0 }, { id, [column]: 1 }, `${id}`);

const READ_CART = 'select id from carts where id = ?';
const COUNT = 'select count(*) from lines where cart_id = ?';
const SAVE = 'update carts set name = ?, total = ? where id = ?';
const TOTAL = 'update carts set total = total + ? where id = ?';
const VISIT = 'update users set visits = visits + ? where id = ?';

const rename = entry('/carts/{id=1}', [edit('carts', 'name')], READ_CART, SAVE);
const lockedRename = entry(
  '/carts/{id=1}',
  [edit('carts', 'name')],
  'begin',
  `${READ_CART} for update`,
  SAVE,
  'commit',
);
const raise = entry('/carts/{id=1}', [edit('carts', 'total')], TOTAL);
const close = entry('/carts/{id=1}', [edit('carts', 'total')], COUNT, TOTAL);
const lockedClose = entry('/a', close.changes, 'begin', `${READ_CART} for update`, COUNT, TOTAL, 'commit');
const remove = entry('/carts/{id=1}', [rowOf('carts', { id: 1 }, undefined)], 'delete from carts where id = ?');
const INSERT = 'insert into lines (cart_id) values (?)';
const add = (cart: number, ...reads: string[]) =>
  entry(`/carts/{id=${cart}}`, [rowOf('lines', undefined, { id: 9, cart_id: cart }, '9')], ...reads, INSERT);
const both = (...sql: string[]) =>
  entry('/a', [edit('carts', 'total'), edit('users', 'visits', 7)], 'begin', ...sql, 'commit');

test.each([
  ['stale save', rename, raise],
  ['same table', lockedRename, raise],
  ['lock order', both(TOTAL, VISIT), both(VISIT, TOTAL)],
  ['same table', both(TOTAL, VISIT), both(TOTAL, VISIT)],
  ['removal', add(1), remove],
  ['check', add(1, READ_CART), close],
  ['read', add(1, READ_CART, READ_CART), raise],
  ['read', add(1, 'begin', `${READ_CART} for update`), lockedClose],
  ['single read', add(1, READ_CART), raise],
  [undefined, add(1), raise],
])('the conflict is %s, whichever entry comes first', (reason, ...pair) => {
  const [one, other] = pair.map(accessOf);

  expect([conflictOf(one!, other!, REASONS)?.reason, conflictOf(other!, one!, REASONS)?.reason]).toEqual([
    reason,
    reason,
  ]);
});

const fromStatements = ({ calls }: typeof raise, endpoint = 'POST /a') =>
  accessOfStatements(calls.map(statementOf), endpoint);

test('statements alone choose every pair whose replays will conflict over a table that both use', () => {
  const all = [rename, lockedRename, raise, close, lockedClose, remove, add(1, READ_CART), both(TOTAL, VISIT)];
  const pairs = all.flatMap((one) => all.map((other) => [one, other] as const));
  const conflicting = pairs.filter(([one, other]) => conflictOf(accessOf(one), accessOf(other), ACROSS_TESTS));
  const missed = conflicting.filter(
    ([one, other]) => !conflictOf(fromStatements(one), fromStatements(other), ACROSS_TESTS),
  );

  expect(conflicting.length).toBeGreaterThan(all.length);
  expect(missed).toEqual([]);
});

test('within a test, an update counts as a removal where its endpoint deletes', () => {
  const reader = fromStatements(add(1, READ_CART));
  const reasons = ['DELETE /carts/{id}', 'PUT /carts/{id}'].map(
    (endpoint) => conflictOf(fromStatements(raise, endpoint), reader, WITHIN_TEST)?.reason,
  );

  expect(reasons).toEqual(['removal', undefined]);
});

test.each([
  [true, 'a read of its table', 'postgres', READ_CART],
  [true, 'a write to a table that refers to its own', 'postgres', INSERT],
  [false, 'a write to another table', 'postgres', VISIT],
  [true, 'any call to a store without tables', 'redis', 'select id from users'],
] as const)('it is %s that a written operation conflicts with %s', (conflicts, _, protocol, sql) => {
  const [own, other] = [TOTAL, sql].map((shape) => {
    const calls = statements(shape).map((call) => ({ ...call, protocol }));
    return accessOfCalls(calls, foreignKeys('lines.cart_id carts'));
  });

  expect(conflictOf(own!, other!, REASONS) !== undefined).toBe(conflicts);
});

test('a replay on another parent meets no row', () => {
  expect([1, 2].map((cart) => haveCommonRow(close, add(cart, READ_CART)))).toEqual([true, false]);
});

test('the likely reasons take turns, and a second path of an endpoint waits', () => {
  const all = ['a read', 'b stale save', 'b stale save', 'c stale save', 'd removal'].map((text, place) => ({
    place,
    endpoint: text[0]!,
    conflict: { reason: text.slice(2), weight: 1 } as Conflict,
  }));

  expect(ranked(all, ({ endpoint }) => endpoint).map(({ place }) => place)).toEqual([1, 4, 3, 2, 0]);
});

test('a save that would undo a count outweighs one that would undo a text', () => {
  const relabel = entry('/a', [rowOf('carts', { id: 1, total: 'a' }, { id: 1, total: 'b' })], TOTAL);
  const [ofCount, ofText] = [raise, relabel].map(
    (other) => conflictOf(accessOf(rename), accessOf(other), REASONS)!.weight,
  );

  expect(ofCount).toBeGreaterThan(ofText!);
});

test('the stamp of a read makes no conflict, and that of a write does', () => {
  const times = ['2026-01-01T10:00:00Z', '2026-01-01T11:00:00Z'].map((seen) => ({ id: 1, seen }));
  const stamp = entry('/a', [rowOf('carts', times[0], times[1])], 'update carts set seen = ? where id = ?');
  const reasons = [true, false].map(
    (isRead) => conflictOf(accessOf({ ...stamp, isRead }), accessOf(raise), ACROSS_TESTS)?.reason,
  );

  expect(reasons).toEqual([undefined, 'same table']);
});
