import { decode, encode } from 'dns-packet';
import { expect, test } from 'vitest';
import { denial } from './name-server.ts';

const questions = [{ type: 'A', name: 'Pay.test' } as const];
const query = encode({ id: 7, type: 'query', questions });

test('a query is told that its name does not exist', () => {
  const { host, response } = denial(query)!;

  expect([host, decode(response)]).toMatchObject(['pay.test', { id: 7, rcode: 'NXDOMAIN', questions }]);
});

test('a query that is cut short gets no response', () => {
  for (let length = 0; length < query.length; length++) expect(denial(query.subarray(0, length))).toBeUndefined();
});
