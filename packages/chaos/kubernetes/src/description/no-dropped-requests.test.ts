import { recordHistory } from '@qflow/core';
import { expect, test } from 'vitest';
import { noDroppedRequests } from './no-dropped-requests.ts';

/** Each word is a fault event, or the status or error of a request. */
function verdictsOf(words: readonly (string | number)[]): string {
  const history = recordHistory();
  let nowNs = 0;
  history.startClock({ nowNs: () => ++nowNs });
  for (const [process, word] of words.entries()) {
    if (word === 'invoked' || word === 'healed') {
      history.faultEvent({ f: 'pods.delete', value: null, phase: word });
      continue;
    }
    const request = { process, f: 'read', key: 'a', value: null };
    const exchange = { request: 'GET /a', response: `${word}`, ...(typeof word === 'number' ? { status: word } : {}) };
    history.operation({ ...request, type: 'invoke', due: nowNs });
    history.operation({ ...request, type: word === 200 ? 'ok' : 'fail', error: `${word}`, exchange });
  }
  const frozen = history.frozen();
  return noDroppedRequests()
    .map(({ check }) => check(frozen).verdict)
    .join(' ');
}

test.each([
  [[200, 'invoked', 200, 429, 'healed'], 'pass pass'],
  [[200, 'invoked', 'ECONNRESET', 'healed'], 'fail pass'],
  [[200, 'invoked', 502, 'healed'], 'fail pass'],
  [[200, 'invoked', 'no answer within 2000 ms', 'healed'], 'pass fail'],
  [[200, 'invoked', '503 Service Unavailable and "upstream timeout, retry within 5 ms"', 'healed'], 'fail pass'],
  [[500, 'invoked', 500, 'healed'], 'inconclusive pass'],
  [[200, 'invoked', 'healed'], 'inconclusive inconclusive'],
])('%j: %s', (words, verdicts) => {
  expect(verdictsOf(words)).toBe(verdicts);
});
