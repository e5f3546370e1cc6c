import { expect, test } from 'vitest';
import { Grader } from '../../instruments/effects/grader.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, calls } from '../../testing/shorthand.ts';
import { judgeRuns } from './command.ts';

const charges = (invoices: string) =>
  new Masks().linesOf([...invoices].map((invoice) => added('POST /charges', { invoice })));

test.each([
  ['has finished its batch', 'ab', 'ab', []],
  ['has skipped a row', 'ab', 'b', ['incomplete']],
  ['has repeated a row', 'ab', 'aab', ['doubled']],
  ['is halfway through its next batch', 'abcd', 'abc', []],
  ['has skipped a row, and begun its next batch', 'abcd', 'bc', ['incomplete']],
  ['repeats all in each run, and has stopped halfway', 'abab', 'aab', ['doubled']],
])('a command that %s', (_, twice, found, rules) => {
  const whole = charges('ab');
  const grader = new Grader({ after: 'fault', outcomes: [whole] });
  const expected = { whole, grader, none: [], twice: charges(twice), calls: calls('POST /charges') };

  expect(judgeRuns(charges(found), expected).map(({ rule }) => rule)).toEqual(rules);
});
