import { expect, test } from 'vitest';
import { statements } from '../testing/replays.ts';
import { usedRow } from '../testing/used-rows.ts';
import { flipsOf } from './flag-races.ts';

const street = usedRow('streets', { enforce_unique: false, allowBackorder: 1, is_active: true, limit: 5 });

const flipped = (shape: string, changed: readonly string[] = []) =>
  flipsOf([street], statements(shape), changed).map(({ edit }) => edit.cells);

test('each flag with the name of a rule gets its other value', () => {
  expect(flipped('select * from streets where id = ?')).toEqual([{ enforce_unique: 'true' }, { allowBackorder: '0' }]);
});

test('a flag stays if the request does not read it, or changes it itself', () => {
  expect(flipped('select count(*) from streets')).toEqual([]);
  expect(flipped('select enforce_unique from streets', ['enforce_unique'])).toEqual([]);
});
