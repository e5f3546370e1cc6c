import { expect, test } from 'vitest';
import { knowsUntested } from '../baseline/untested.ts';

test.each([
  ['POST /forgot-***', 'POST /forgot-password', true],
  ['POST /forgot-***', 'POST /forgot-password/again', false],
  ['POST /reset/***', 'POST /reset/madeupqWzrT', true],
  ['POST /reset/madeupqWzrT', 'POST /reset/madeupqWzrT', true],
  ['POST /reset/***', 'POST /reset/confirm', false],
  ['POST /reset/*', 'POST /reset/confirm', false],
])('the entry %s of a baseline file names %s: %s', (entry, endpoint, expected) => {
  expect(knowsUntested({ file: '', isUpdated: false, entries: [], untested: [entry] }, endpoint)).toBe(expected);
});
