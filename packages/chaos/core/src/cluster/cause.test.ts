import { expect, test } from 'vitest';
import { causeOf, errorAndCauseOf, measuredCause } from './cause.ts';

test.each([
  ['no answer within 2000 ms', 'timeout'],
  ['503 Service Unavailable: try again within 5 ms, or after a timeout', 'status'],
  ['answer not understood: GET /a → 200 no answer within 5 ms', 'not-understood'],
  ['ECONNREFUSED', 'refused'],
  ['its answer broke off: aborted', 'reset'],
  ['checksum mismatch within page 7', 'other'],
])('a stored error "%s" has the cause %s', (error, cause) => expect(causeOf({ error })).toBe(cause));

test('a recorded cause holds, whatever the error says', () => {
  expect(causeOf({ cause: 'status', error: 'no answer within 5 ms' })).toBe('status');
  expect(causeOf({})).toBeUndefined();
});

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
