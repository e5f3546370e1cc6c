import { expect, test } from 'vitest';
import { identityOf, stateOf, stateOfLetter } from './identity.ts';

test('stopped and traced processes are paused, corpses are gone', () => {
  expect(['T', 't', 'Z', 'X', 'S', 'R', 'D'].map(stateOfLetter)).toEqual([
    ...['paused', 'paused', 'gone', 'gone'],
    ...['running', 'running', 'running'],
  ]);
});

test('this process is running, and another with its pid is not it', () => {
  const own = identityOf(process.pid)!;

  expect(stateOf(own)).toBe('running');
  expect(stateOf({ ...own, startTime: '1' })).toBe('gone');
  expect(stateOf({ ...own, bootId: 'another boot' })).toBe('gone');
});
