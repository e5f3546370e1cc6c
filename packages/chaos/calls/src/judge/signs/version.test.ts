import { expect, test } from 'vitest';
import { Masks } from '../../instruments/effects/masks.ts';
import { calls, row } from '../../testing/shorthand.ts';
import { graderOf } from '../judge.ts';

test.each([
  ['guards a title', 'set title = ?, n = n + ? where id = ? and n = ?', 'new', ['version']],
  ['guards nothing but itself', 'set n = n + ? where id = ? and n = ?', 'old', []],
  ['is not compared', 'set title = ?, n = n + ? where id = ?', 'new', []],
])('the excuses for a number that has moved twice, and that %s', (_, statement, title, excuses) => {
  const [once, twice] = [1, 2].map((n) => new Masks().linesOf([row('books', { title: 'old', n: 0 }, { title, n })]));
  const own = calls('write books').map((call) => ({ ...call, shape: `update books ${statement}` }));
  const { minor } = graderOf({ after: 'fault', outcomes: [once!], calls: own }).grade(once!, twice!);

  expect(minor.map(({ excuse }) => excuse)).toEqual(excuses);
});
