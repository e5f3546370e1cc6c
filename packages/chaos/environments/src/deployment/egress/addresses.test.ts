import { expect, test } from 'vitest';
import { exitsOf, routedAddressOf } from './addresses.ts';

const routes = [
  { host: 'a.shop.test', port: 443, to: 1 },
  { host: '*.shop.test', port: 443, to: 2 },
  { host: '*.eu.shop.test', port: 443, to: 3 },
  { host: '*.eu.shop.test', port: 25, to: 4 },
  { host: '*.shop.test', port: 80, to: 5 },
];

test.each([
  ['a.shop.test', 443, 1],
  ['a.shop.test', 80, 5],
  ['b.shop.test', 443, 2],
  ['b.eu.shop.test', 443, 2],
  ['b.eu.shop.test', 25, 4],
  ['b.shop.test', 25, undefined],
  ['shop.test', 443, undefined],
  ['workshop.test', 443, undefined],
])('%s:%i takes the first route that matches, which leads to %s', (name, port, to) => {
  const host = routedAddressOf(name, routes);

  expect(exitsOf({ ports: [], routes }).find((exit) => exit.host === host && exit.port === port)?.to).toBe(to);
});
