import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseTable } from './labels.ts';

const row = '  lives-0123abcd: { endpoint: POST /pay, label: false, reason: It restarts. }\n';
const table = `shop:\n${row}`;

test('the label false needs no quotes', () => {
  expect(parseTable(table, ['shop'])).toMatchObject({ shop: { 'lives-0123abcd': { label: 'false' } } });
});

test.each([
  ['an unknown label', table.replace('false', 'minor'), 'shop > lives-0123abcd > label'],
  ['an empty reason', table.replace('It restarts.', '""'), 'shop > lives-0123abcd > reason'],
  ['a pattern for an id', table.replace('0123abcd', '*'), 'shop > lives-*'],
  ['one id twice', table + row, 'unique'],
  ['an unknown application', `${table}blog: {}`, 'blog'],
  ['a missing application', '{}', 'shop'],
])('a table with %s is refused', (_, yaml, message) => {
  expect(() => parseTable(yaml, ['shop'])).toThrow(message);
});

test('the committed table is valid', () => {
  const yaml = readFileSync(new URL('../labels.yaml', import.meta.url), 'utf8');

  expect(() =>
    parseTable(yaml, [
      'better-auth',
      'django-otp',
      'ihatemoney',
      'kinto',
      'parse-server',
      'placement',
      'vendure',
      'wagtail',
    ]),
  ).not.toThrow();
});
