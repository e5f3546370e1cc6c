import { expect, test } from 'vitest';
import { shellWord } from './shell-word.ts';

test.each([
  ['tests/café.yaml', 'tests/café.yaml'],
  ['my service/chaos.yaml', "'my service/chaos.yaml'"],
  ['~/$a(1)*.yaml', "'~/$a(1)*.yaml'"],
  ["ada's.yaml", "'ada'\\''s.yaml'"],
])('%s is printed as %s', (word, printed) => {
  expect(shellWord(word)).toBe(printed);
});
