import { expect, test } from 'vitest';
import { lastPartOf, namesFunction } from './named-functions.ts';

test.for([
  ['shop.orders.place', 'shop.orders.place', true],
  ['shop.orders:place', 'shop.orders.place', true],
  ['shop/orders.py::place', 'shop.orders.place', true],
  ['function shop.orders.place', 'shop.orders.place', true],
  ['orders.*', 'shop.orders.place', true],
  ['Orders.place', 'src/orders.ts:Orders.place', true],
  ['./src/orders.js#Orders.place', 'src/orders.ts:Orders.place', true],
  ['place', 'shop.orders.replace', false],
  ['other.shop.orders.place', 'shop.orders.place', false],
] as const)('"%s" names %s: %s', ([pattern, name, isNamed]) => {
  expect(namesFunction(pattern, name)).toBe(isNamed);
});

test('an adapter gets the name of the function alone', () => {
  expect(['a.b:c', 'a.ts:B.c', 'a.*'].map(lastPartOf)).toEqual(['c', 'c', '*']);
});
