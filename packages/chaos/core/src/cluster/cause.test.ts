import { expect, test } from 'vitest';
import { errorAndCauseOf, measuredCause } from './cause.ts';

test('a client that states no cause has timed out only if it took the whole time', () => {
  expect(measuredCause({ error: 'gave up' }, 999, 1_000)).toBe('timeout');
  expect(measuredCause({ error: 'timeout: no answer within 1000 ms' }, 3, 1_000)).toBe('other');
  expect(measuredCause({ error: '500', cause: 'status' }, 1_000, 1_000)).toBe('status');
});

test('an exception has its cause from its code, also behind a failed fetch', () => {
  const reset = Object.assign(new Error('timed out'), { code: 'ECONNRESET' });

  expect(errorAndCauseOf(reset)).toEqual({ error: 'timed out', cause: 'reset' });
  expect(errorAndCauseOf(new TypeError('fetch failed', { cause: reset })).cause).toBe('reset');
  expect(errorAndCauseOf(new DOMException('late', 'TimeoutError')).cause).toBe('timeout');
  expect(errorAndCauseOf('timed out').cause).toBe('other');
});
