import { expect, test } from 'vitest';
import { statements } from '../../testing/replays.ts';
import { callsBetweenLocks } from './locks.ts';

const [A, B] = ['select id from a where id = ? for update', 'update b set n = ? where id = ?'];

test.each([
  [[A], ['begin', B, A, 'commit']],
  [[], ['begin', A, B, 'commit']],
  [[], ['begin', B, 'commit', 'begin', A, 'commit']],
  [[], [B, A]],
])('a transaction is held after %j against %j', (held, other) => {
  const between = callsBetweenLocks(statements('begin', A, B, 'commit'), statements(...other));

  expect(between.map(({ shape }) => shape)).toEqual(held);
});
