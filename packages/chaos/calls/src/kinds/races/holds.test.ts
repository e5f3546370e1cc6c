import { expect, test } from 'vitest';
import { calls } from '../../testing/shorthand.ts';
import { holdsIn, rankOfHold } from './holds.ts';

test('a transaction is held after the last read and the first write of a contested table', () => {
  const all = calls(
    'begin',
    'read users',
    'read cards',
    'read cards',
    'write cards',
    'write cards',
    'write notes',
    'commit',
  );

  expect(all.map((point) => rankOfHold(point, all, new Set(['cards'])))).toEqual([null, 2, null, 0, 1, null, null, 1]);
});

test('an update that finds no row is always held before the insert that follows it', () => {
  const [update, insert] = calls('write views', 'write views');
  const own = [
    { ...update!, shape: 'update views set n = n + ?', isEmpty: true, isDurable: false },
    { ...insert!, shape: 'insert into views values (?)' },
  ];

  const holds = holdsIn({ names: ['view', 'view'], first: 'view', held: [0], calls: [own, own] });

  expect(holds.filter(({ isDecisive }) => isDecisive).map(({ point }) => point)).toEqual([own[0]]);
});
