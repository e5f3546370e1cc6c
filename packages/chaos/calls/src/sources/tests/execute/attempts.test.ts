import { expect, test } from 'vitest';
import { Attempts } from './attempts.ts';

const tests = new Map(
  Object.entries({ opens: { file: 'a' }, other: { file: 'b' }, spends: { file: 'a' }, closes: { file: 'a' } }),
);

function waysOf(name: string, wasAlone: boolean, mayRunAll: boolean): readonly string[] {
  const attempts = new Attempts(tests);
  const ways: string[] = [];
  do {
    const { company, isParallel } = attempts.wayOf(name);
    ways.push(`${company}${isParallel ? '' : ', one worker'}`);
  } while (attempts.advance(name, wasAlone, mayRunAll));
  return ways;
}

test.each([
  ['spends', false, true, ['none', 'none, one worker', 'file', 'file, one worker', 'all, one worker']],
  ['spends', true, false, ['none', 'file']],
  ['opens', true, true, ['none', 'all, one worker']],
])(
  'the test %s is tried only in ways that differ (alone: %s, indispensable: %s)',
  (name, wasAlone, mayRunAll, ways) => {
    expect(waysOf(name, wasAlone, mayRunAll)).toEqual(ways);
  },
);

test('a test that misses its request in a warm process gets a new one, also without other workers', () => {
  const attempts = new Attempts(tests, true);
  expect(attempts.wayOf('opens').isWarm).toBe(true);

  attempts.advance('opens', true, false);

  expect(attempts.wayOf('opens')).toEqual({ company: 'none', isParallel: true });
});

test('a test gets the earlier tests of its file, and no later one', () => {
  expect(new Attempts(tests).chosenFor(['spends'], 'file')).toEqual({ tests: ['spends', 'opens'], files: ['a'] });
});
