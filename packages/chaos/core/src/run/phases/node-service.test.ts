import { expect, test } from 'vitest';
import { serviceByNode } from './node-service.ts';
import type { Sample } from './sample.ts';

/** One write every 250 ms: `+` is served in 10 ms, `!` refused in 10 ms, `-` times out after 2 s, and a space is no request. */
function backMsAfter(requests: string, baselineShare = 1): number {
  const samples = [...requests].flatMap((sign, place): Sample[] => {
    const atMs = 250 * place;
    const endedMs = atMs + (sign === '-' ? 2_000 : 10);
    return sign === ' ' ? [] : [{ kind: 'writes', node: 'n1', atMs, endedMs, isServed: sign === '+' }];
  });
  return serviceByNode(samples, { nodes: ['n1'], baselineShare, forMs: 500, withinMs: 4_000 })[0]!.backMs;
}

test.each([
  ['serves at once', '+++', 10],
  ['serves its first request, however late that is sent', '      +', 10],
  ['refuses at first', '!!!!+', 1_010],
  ['lets one request time out', '-       +', 2_010],
  ['serves a fresh client while an earlier request still hangs', '- +', 510],
  ['has a single error later', '+++!+++', 10],
  ['relapses', '++!!!+', 1_260],
  ['is not asked for long after its last error', '!           +', 520],
  ['never serves', '!!-', Infinity],
  ['stops serving', '+++!!', Infinity],
  ['is never asked', '', Infinity],
])('a node that %s ("%s") is back after %d ms', (_, requests, backMs) => {
  expect(backMsAfter(requests)).toBe(backMs);
});

test('a series of errors that the baseline would give by chance is no relapse', () => {
  expect(backMsAfter('++!!!+', 0.7)).toBe(10);
});
