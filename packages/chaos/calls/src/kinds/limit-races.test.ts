import { expect, test } from 'vitest';
import { statements } from '../testing/replays.ts';
import { added, row } from '../testing/shorthand.ts';
import { usedRow } from '../testing/used-rows.ts';
import { editsTowardsLimit, type Usage, usageOf } from './limit-races.ts';

const MOST_REPEATS = 12;
const counter = (column: string, value: number, step: number, table = 'crates') => ({
  table,
  key: '1',
  column,
  value,
  step,
});
const usage = (given: Partial<Usage>): Usage => ({ counters: [], listed: [], counted: [], ...given });
const cellsAfter = (given: Partial<Usage>, ...rows: ReturnType<typeof usedRow>[]) =>
  editsTowardsLimit(usage(given), rows, MOST_REPEATS).map(({ cells }) => cells);

test('a number is a counter only if the duplicate moves it as far again', () => {
  const once = [row('crates', { apples: 10, price: 4 }, { apples: 8, price: 5 })];
  const twice = [row('crates', { apples: 10, price: 4 }, { apples: 6, price: 5 })];

  expect(usageOf([], once, twice).counters).toMatchObject([{ column: 'apples', value: 10, step: -2 }]);
});

test.each([
  [['stalls'], ['select count(*) from stalls where hall = ?', 'insert into stalls (hall) values (?)']],
  [[], ['insert into stalls (hall) values (?)', 'select count(*) from stalls where hall = ?']],
  [[], ['select count(*) from halls', 'insert into stalls (hall) values (?)']],
])('%j are counted before their insert in %j', (counted, shapes) => {
  expect(usageOf(statements(...shapes), [added('stalls')], []).counted).toEqual(counted);
});

test('a stock that repeats can use up is not edited', () => {
  expect(cellsAfter({ counters: [counter('apples', 13, -1)] }, usedRow('crates', { apples: 13 }))).toEqual([]);
});

test('all numbers of a request move together, until one request is left', () => {
  const counters = [counter('apples', 1000, -3), counter('sold', 0, 3), counter('cash', 0.5, 0.1)];

  expect(cellsAfter({ counters }, usedRow('crates', {}))).toEqual([{ apples: '4', sold: '996', cash: '33.7' }]);
});

test('a rising number moves to the limit in its row, and stays without one', () => {
  const counters = [counter('uses', 0, 1)];

  expect(cellsAfter({ counters }, usedRow('crates', { max_uses: 500, price: 20 }))).toEqual([{ uses: '499' }]);
  expect(cellsAfter({ counters }, usedRow('crates', { price: 500 }))).toEqual([]);
});

test('no number is edited beside a sum of rows, or beside a number in another store', () => {
  const apples = counter('apples', 1000, -1);
  const crate = usedRow('crates', {});

  expect(cellsAfter({ counters: [apples], listed: ['sales'], counted: ['sales'] }, crate)).toEqual([]);
  expect(cellsAfter({ counters: [apples, counter('value', 1000, -1, 'stock:#')] }, crate)).toEqual([]);
});

test('a capacity is lowered to one more than its rows', () => {
  const hall = usedRow('halls', { capacity: 80 }, { children: ['stalls', 'stalls', 'doors'] });

  expect(cellsAfter({ listed: ['stalls'], counted: ['stalls'] }, hall)).toEqual([{ capacity: '3' }]);
});
