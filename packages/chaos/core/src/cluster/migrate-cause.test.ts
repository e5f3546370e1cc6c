import { expect, test } from 'vitest';
import { causeOf } from './migrate-cause.ts';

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
