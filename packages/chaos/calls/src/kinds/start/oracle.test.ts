import { expect, test } from 'vitest';
import { Masks } from '../../instruments/effects/masks.ts';
import { added } from '../../testing/shorthand.ts';
import { FIELDS_OF_ATTEMPT, withoutFieldsOfRun } from './oracle.ts';

test.each([
  ['steps', { id: 1, name: 'cards.js', batch: 2, migration_time: 'noon' }, ['name', 'migration_time']],
  [
    'history',
    { installed_rank: 3, checksum: 7, installed_on: 'noon', execution_time: 9 },
    ['checksum', 'installed_on'],
  ],
  ['plans', { id: 1, name: 'gold', rank: 2, duration: 30, batch: 5 }, ['name', 'rank', 'duration', 'batch']],
])('a start that adds a row to %s, %j, is compared in %j', (table, row, expected) => {
  const masks = new Masks();
  masks.hideFields(FIELDS_OF_ATTEMPT);
  const [line] = masks.linesOf([withoutFieldsOfRun(added(table, row))]);

  expect([...line!.fields.keys()]).toEqual(expected);
});
