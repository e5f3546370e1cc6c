import { expect, test } from 'vitest';
import type { Case } from '../cases/case.ts';
import { calls } from '../testing/shorthand.ts';
import { chooseFaults, chooseHolds, chooseKills, MOST_HOLDS } from './choice.ts';

/** The calls that get a case, the most telling first. */
function chosen(choose: (cases: readonly Case[]) => readonly Case[], fault: string, shapes: readonly string[]) {
  const all = calls(...shapes);
  const requests = [{ name: 'POST /orders', calls: all, failAt: async () => undefined }];
  const cases = all.map(
    (point): Case => ({
      call: point.shape,
      fault,
      point,
      requests,
      rank: 0,
      attempt: async () => null,
      relearn: async () => undefined,
    }),
  );
  return choose(cases)
    .filter(({ isEquivalent }) => !isEquivalent)
    .sort((one, other) => one.rank - other.rank)
    .map(({ call }) => call);
}

const request = ['read users', 'read plans', 'read stock', 'write stock', 'read prices', 'write orders', 'read news'];

test('the last read before each write is held first, and then the commit between the writes', () => {
  const holds = chosen(chooseHolds, 'with its duplicate', request);

  expect(holds.slice(0, 3)).toEqual(['read stock', 'read prices', 'write stock']);
  expect(holds).toHaveLength(MOST_HOLDS);
});

test('errors go to the writes, and to the reads of written tables', () => {
  expect(chosen(chooseFaults, 'error', request)).toEqual(['read stock', 'write stock', 'write orders']);
});

test('no kill follows the last commit', () => {
  expect(chosen(chooseKills, 'killed', ['write stock', 'write orders'])).toEqual(['write stock']);
});
