import { createRandom } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { drawSizes, filled, unfilled } from './sizes.ts';

test.each([7, 8, 4_096, 30_719])('a text is filled up to %i bytes, and comes back short', (bytes) => {
  const text = filled(`v1~${bytes}`);

  expect(Buffer.byteLength(text)).toBe(bytes);
  expect(unfilled(text)).toBe(`v1~${bytes}`);
});

test('a text that lost a letter is not taken for the one that was written', () => {
  const cut = filled('v1~100').slice(0, -1);

  expect(unfilled(cut)).toBe(cut);
});

test.each(['', 'v1', 'v1~', 'a b~100', 'v1~100 and more'])('"%s" stays as it is', (text) => {
  expect([filled(text), unfilled(text)]).toEqual([text, text]);
});

test('some runs have large values, none too large, and none unless asked', () => {
  const sizesOf = (seed: number, mostBytes?: number) =>
    Array.from({ length: 50 }, () => 'v')
      .map(drawSizes(createRandom(seed), mostBytes))
      .map((text) => Buffer.byteLength(filled(text)));
  const seeds = Array.from({ length: 20 }, (_, seed) => seed);
  const greatest = seeds.map((seed) => Math.max(...sizesOf(seed, 4_096)));

  expect(new Set(greatest)).toEqual(new Set([1, 4_096]));
  expect(new Set(seeds.flatMap((seed) => sizesOf(seed)))).toEqual(new Set([1]));
});
