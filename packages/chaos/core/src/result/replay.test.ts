import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { argumentsOfRerun, printRerun, type Rerun } from './replay.ts';

const rerun: Rerun = {
  isOfTests: true,
  experiments: ['races/tests'],
  flags: ['--config', 'a -- b.yaml'],
  testCommand: ['npm', 'test', '--', '--case', 'x'],
  repeatsInOneCase: false,
};
const names = ["it's -- --case 1", '--case', '--', 'a > b $(false) `false`', 'test[ü\\]'];

test.each(names)('a shell gets the test %s whole', (name) => {
  const selection = { cases: ['ab-cd'], tests: [name] };

  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${printRerun(rerun, selection)}`], {
    encoding: 'utf8',
  }).split('\n');
  expect(words.slice(4, 11)).toEqual(['a -- b.yaml', '--case', 'ab-cd', '--test', name, '--', 'npm']);
  expect(words.slice(1, -1)).toEqual(argumentsOfRerun(rerun, selection));
});
