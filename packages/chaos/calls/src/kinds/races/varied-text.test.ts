import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { rowOf } from '../../testing/exchanges.ts';
import { withNeighbours, withReversedLists, withSwapped, withSwappedRows } from './varied-text.ts';

test('the neighbours of the last number in the path come first, and a version is no number', () => {
  expect(withNeighbours('/v1/2.0/a/7/b/0\n{"at": 3, "price": 1.5, "id": 1234}').map(([next]) => next)).toEqual([
    '/v1/2.0/a/7/b/1\n{"at": 3, "price": 1.5, "id": 1234}',
    '/v1/2.0/a/8/b/0\n{"at": 3, "price": 1.5, "id": 1234}',
    '/v1/2.0/a/7/b/0\n{"at": 4, "price": 1.5, "id": 1234}',
  ]);
  expect(withNeighbours('/a/0\n')).toEqual([['/a/1\n']]);
});

test('two words are swapped only where each stands once', () => {
  expect(withSwapped('/a/{x.id}\n{"to": {y.id}}', '{x.id}', '{y.id}')).toBe('/a/{y.id}\n{"to": {x.id}}');
  expect(withSwapped('/\nfrom=1&to=2&cents=12', '1', '2')).toBe('/\nfrom=2&to=1&cents=12');
  expect(withSwapped('/\nfrom=1&to=2&cents=1', '1', '2')).toBeUndefined();
});

test('a list is reversed whatever its elements hold', async () => {
  const reverses = fc.property(fc.array(fc.jsonValue()), fc.string(), (list, note) => {
    expect(withReversedLists(JSON.stringify({ note, list }))).toBe(JSON.stringify({ note, list: list.toReversed() }));
  });
  await fc.assert(reverses, { seed: 1 });
  expect(withReversedLists('{"ids": [{a.id},{b.id}]}')).toBe('{"ids": [{b.id},{a.id}]}');
});

test.each(['a b disk', 'disk a b', 'b disk a'])('every two rows change places where a store lists %s', (order) => {
  const changes = order.split(' ').map((name) => rowOf('hosts', { name, used: 0 }, { name, used: 1 }, name));

  expect(withSwappedRows('/use a disk b', changes)).toEqual(['/use disk a b', '/use b disk a', '/use a b disk']);
});
