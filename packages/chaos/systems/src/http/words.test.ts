import { expect, test } from 'vitest';
import { wordsOf } from './words.ts';

test('splits at spaces outside of quotes, and takes all else as it is', () => {
  expect(wordsOf(`  node server.mjs --name "my node" --json '{"a": 1}' "" a\\b$HOME `)).toEqual([
    ...['node', 'server.mjs', '--name', 'my node', '--json', '{"a": 1}', '', 'a\\b$HOME'],
  ]);
  expect(wordsOf('  ')).toEqual([]);
});

test.each([
  ['cd app && npm start', /"&&" stands in it: nothing but a shell knows/],
  ['node a.mjs > log', /">" stands in it/],
  ['node a.mjs >log.txt', /">log.txt" stands in it/],
  ['node a.mjs 2>>"my log"', /"2>>my log" stands in it/],
  ['node a.mjs |tee log', /"\|tee" stands in it/],
  ['cd app; node a.mjs', /"app;" stands in it/],
  ['PORT=80 node a.mjs', /"PORT=80" stands in it: put variables under "env"/],
  ['node "a.mjs', /a quote " has no end/],
])('refuses %s, which only a shell would understand', (line, message) => {
  expect(() => wordsOf(line)).toThrow(message);
});

test('leaves shells to those who name one', () => {
  expect(wordsOf(`sh -c 'cd app && PORT=80 npm start'`)).toEqual(['sh', '-c', 'cd app && PORT=80 npm start']);
  expect(wordsOf(`a '>b' --dsn=c;d; e->f`)).toEqual(['a', '>b', '--dsn=c;d;', 'e->f']);
  expect(wordsOf('node a.mjs KEY=value')).toEqual(['node', 'a.mjs', 'KEY=value']);
});
