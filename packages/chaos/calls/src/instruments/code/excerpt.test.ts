import { expect, test } from 'vitest';
import { statementAt } from './excerpt.ts';

const source = `before()
    found = Person.query.filter(
        Person.name == name,
        Person.active,
    ).all()
const card = await db('cards')
  .where({ id })
  .first();`.split('\n');

test.each([
  [1, 'before()'],
  [2, 'found = Person.query.filter(Person.name == name, Person.active,).all()'],
  [5, 'found = Person.query.filter(Person.name == name, Person.active,).all()'],
  [8, "const card = await db('cards').where({ id }).first();"],
  [99, ''],
])('line %d is shown as its whole call', (line, expected) => {
  expect(statementAt(source, line)).toBe(expected);
});
