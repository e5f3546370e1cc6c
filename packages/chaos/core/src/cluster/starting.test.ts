import { expect, test } from 'vitest';
import { restartTimeoutMs } from './starting.ts';

test.each([
  ['a quick first start leaves the default', {}, 300, 20_000],
  ['a slow first start counts twice', {}, 25_200, 51_000],
  ['so it does over the default of a hosting', { startsWithinMs: 20_000, isStartTimeoutDefault: true }, 18_000, 36_000],
  ['a stated timeout stays', { startsWithinMs: 30_000 }, 25_000, 30_000],
  ['a short one too', { startsWithinMs: 5_000 }, 4_000, 5_000],
])('the timeout of a restart: %s', (_, terms, firstStartMs, expected) => {
  expect(restartTimeoutMs(terms, firstStartMs)).toBe(expected);
});
