import { expect, test } from 'vitest';
import { isBlank } from './is-blank.ts';

test.each([1, 4_000, 65_536])('finds one byte at either end of %i, and none beside them', (length) => {
  const memory = new Uint8Array(length + 2).fill(1).fill(0, 1, -1);
  const page = memory.subarray(1, -1);
  expect(isBlank(page)).toBe(true);

  expect(isBlank(page.with(0, 1))).toBe(false);
  expect(isBlank(page.with(-1, 1))).toBe(false);
});

test('does not vouch for more than a page', () => {
  expect(isBlank(new Uint8Array(65_537))).toBe(false);
});
