import { expect, test } from 'vitest';
import { endsOf } from './ordered-locks.ts';

test.each([
  ['(10) (9) (12) (11)', '(9) (12)'],
  ['(9a) (1f) (20b)', '(1f) (9a)'],
  ['(7)', '(7)'],
])('of the rows %s, a sorted lock begins with one of %s', (keys, ends) => {
  expect(endsOf(keys.split(' ')).join(' ')).toBe(ends);
});
