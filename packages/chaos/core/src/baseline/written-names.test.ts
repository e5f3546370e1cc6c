import { expect, test } from 'vitest';
import { nameMatcher } from './written-names.ts';

test.each([
  ['POST /forgot-***', 'POST /forgot-password', true],
  ['POST /forgot-***', 'POST /forgot-password/again', false],
  ['POST /reset/***', 'POST /reset/*', true],
  ['POST /reset/***', 'POST /reset/confirm', false],
  ['POST /reset/*', 'POST /reset/confirm', false],
  ['POST /orders/*/', 'POST /orders/{id}', true],
  ['POST /counters/apples', 'POST /counters/{name}', true],
  ['POST /counters/{name}', 'POST /counters/apples', true],
])('the name %s of a baseline file means %s: %s', (written, name, expected) => {
  expect(nameMatcher([written], [name])(written, name)).toBe(expected);
});

test('a documented route does not stand for a new one beside it', () => {
  const [known, added] = ['POST /orders/{id}', 'POST /orders/bulk'];

  expect(nameMatcher([known], [known, added])(known, added)).toBe(false);
});
