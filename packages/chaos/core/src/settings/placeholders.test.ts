import { expect, test } from 'vitest';
import { fillPlaceholders, placeholdersIn } from './placeholders.ts';

const any = { form: /./ };

test('a placeholder has a name, and then a path or a use', () => {
  expect(placeholdersIn('{key} {write.rows[0].id} {port:raft} {"json": 1} {}', any)).toMatchObject([
    { name: 'key', path: undefined, use: undefined, offset: 0 },
    { name: 'write', path: 'rows[0].id', use: undefined },
    { name: 'port', path: undefined, use: 'raft' },
  ]);
});

test('braces outside the scope, and placeholders without a value, stay', () => {
  const scope = { form: /^[a-z]$/, notAfter: ['%'] };

  expect(fillPlaceholders('{a} %{a} {A} {b}!', scope, ({ name }) => (name === 'b' ? undefined : 0))).toBe(
    '0 %{a} {A} {b}!',
  );
});

test('a value is taken literally', () => {
  expect(fillPlaceholders('{a}{b}', any, ({ name }) => (name === 'a' ? '{b}$&' : ''))).toBe('{b}$&');
});
