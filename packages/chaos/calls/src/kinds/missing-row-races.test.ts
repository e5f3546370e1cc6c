import { expect, test } from 'vitest';
import type { UsedRow } from '../cases/data.ts';
import { statements } from '../testing/replays.ts';
import { usedRow } from '../testing/used-rows.ts';
import { rowsLookedUp } from './missing-row-races.ts';

const LOOKUP = 'select id from farms where name = ?';

const namedBy = (column: string, isHeader = false): Partial<UsedRow> => ({
  askedColumns: [column],
  naming: { column, isHeader, fresh: undefined },
});
const ofOwner: Partial<UsedRow> = { askedColumns: ['owner'], onlyChildBy: ['owner'] };

const isChosen = (more: Partial<UsedRow>, shapes = [LOOKUP], isEvent = false): boolean =>
  rowsLookedUp([usedRow('farms', { id: 'f_1', name: 'Elm', owner: 7 }, more)], statements(...shapes), isEvent).length >
  0;

test('a row is tried if a value of the caller finds it, and not if a login does', () => {
  expect([isChosen(namedBy('name')), isChosen(namedBy('name', true))]).toEqual([true, false]);
});

test('an id names a row that may be missing only in an event', () => {
  expect([isChosen(namedBy('id'), [LOOKUP], true), isChosen(namedBy('id'))]).toEqual([true, false]);
});

test('the only child of a row is tried unless other rows refer to it', () => {
  expect([isChosen(ofOwner), isChosen({ ...ofOwner, children: ['offers'] })]).toEqual([true, false]);
});

test('a row is not tried where the test has the insert already', () => {
  expect(isChosen(namedBy('name'), [LOOKUP, 'insert into farms (name) values (?)'])).toBe(false);
});
