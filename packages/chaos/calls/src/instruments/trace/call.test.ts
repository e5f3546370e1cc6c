import { expect, test } from 'vitest';
import { brief } from './call.ts';

const columns = Array.from({ length: 12 }, (_, place) => `column_${place}`);
const where = `where ${columns.map((name) => `${name} = ?`).join(' and ')}`;

const nested = 'with due as (delete from jobs returning card) update cards set cents = ? where id = ?';

test.each([
  [nested, nested],
  [`select ${columns.join(', ')} from cards ${where} for update`, `select … from cards ${where} for update`],
  [`update cards set ${columns.join(' = ?, ')} = ? ${where}`, `update cards set column_0 = ?, … ${where}`],
  [
    `insert into cards (${columns.join(', ')}) values (?) returning ${columns}`,
    'insert into cards (…) values (?) returning …',
  ],
  ['select cents from cards where id = ?', 'select cents from cards where id = ?'],
])('a statement is shortened at its columns, and keeps its conditions (%#)', (shape, short) => {
  expect(brief({ shape })).toBe(short);
});
