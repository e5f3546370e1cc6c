import { expect, test } from 'vitest';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls } from '../../testing/shorthand.ts';
import { judge } from '../judge.ts';

const charges = (invoices: string) =>
  new Masks().linesOf([...invoices].map((invoice) => added('POST /charges', { invoice })));

test.each([
  ['has finished its batch', 'ab', 'ab', []],
  ['has skipped a row', 'ab', 'b', ['stuck-retry']],
  ['has repeated a row', 'ab', 'aab', ['doubled']],
  ['is halfway through its next batch', 'abcd', 'abc', []],
  ['has skipped a row, and begun its next batch', 'abcd', 'bc', ['stuck-retry']],
  ['repeats all in each run, and has stopped halfway', 'abab', 'aab', ['doubled']],
])('a command that %s', (_, twice, found, rules) => {
  const runs = { whole: charges('ab'), none: [], twice: charges(twice), calls: calls('POST /charges') };

  expect(judge({ of: 'command', runs, found: charges(found) }).map(({ rule }) => rule)).toEqual(rules);
});
