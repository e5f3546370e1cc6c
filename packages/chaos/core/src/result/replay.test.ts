import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { namesCase, replayOf } from './replay.ts';

const all = "qflow-chaos test races/tests --config 'a -- b.yaml' -- npm test -- --case x";

test.each(["it's -- --case 1", 'a > b $(false) `false`', 'test[ü\\]'])('a shell gets the test %s whole', (name) => {
  const replay = replayOf(all, { cases: ['ab-cd'], tests: [name] });

  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${replay}`], { encoding: 'utf8' }).split('\n');
  expect(words.slice(4, 11)).toEqual(['a -- b.yaml', '--case', 'ab-cd', '--test', name, '--', 'npm']);
  expect([namesCase(replay), replayOf(replay)]).toEqual([true, all]);
});

test('the words of the tests name no case', () => {
  expect(namesCase(all)).toBe(false);
});
