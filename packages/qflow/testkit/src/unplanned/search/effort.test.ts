import { expect, test } from 'vitest';
import { type Effect, keyOf } from '../effects.ts';
import { comparison, effortFor } from './effort.ts';

const took = (worlds: number, found = 2) => ({ found, worlds, events: 100 * worlds });

test('a slow bug counts for search where it was found each time, with at most a third of the events', () => {
  const { text, isWorse } = comparison(
    [
      { name: 'quick', chance: took(40), search: took(2) },
      { name: 'a third', chance: took(60), search: took(20) },
      { name: 'more', chance: took(60), search: took(21) },
      { name: 'missed once', chance: took(600), search: took(20, 1) },
    ],
    2,
  );

  expect(text).toContain('Of 3 bugs that take chance over 20 worlds, search finds 1 with');
  expect(text).toContain('Events of all: 76000 by chance, 6300 by search');
  expect(isWorse).toBe(false);
});

test('search is worse where it takes more events over all bugs', () => {
  expect(comparison([{ name: 'one', chance: took(2), search: took(3) }], 2).isWorse).toBe(true);
});

test('a bug costs the worlds up to its first find, and all of them where there is none', () => {
  const effects = new Map([2, 3].map((world): [string, Effect] => [keyOf('a', world), { kind: 'found', reason: '' }]));

  expect(effortFor('a', [10, 20, 40], effects)).toEqual({ found: 1, worlds: 2, events: 30 });
  expect(effortFor('b', [10, 20, 40], effects)).toEqual({ found: 0, worlds: 3, events: 70 });
});
