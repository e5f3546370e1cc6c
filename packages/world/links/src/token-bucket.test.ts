import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TokenBucket } from './token-bucket.ts';

test('lets its burst through at once, and the rest at its rate', () => {
  const bucket = new TokenBucket({ bytesPerSecond: 1_000, burstBytes: 100 });
  expect(bucket.tokens(0)).toBe(100);
  expect([bucket.take(100, 0), bucket.take(50, 0), bucket.take(50, 0)]).toEqual([0, 50, 100]);
  expect(bucket.tokens(0)).toBe(-100);
  expect(bucket.tokens(150)).toBe(50);
  expect(bucket.tokens(10_000)).toBe(100);
});

test('never lets more through than its burst and its rate allow', async () => {
  const takes = fc.array(fc.record({ bytes: fc.integer({ min: 1, max: 500 }), laterMs: fc.nat(200) }), {
    minLength: 1,
  });
  await fc.assert(
    fc.property(takes, (all) => {
      const bucket = new TokenBucket({ bytesPerSecond: 1_000, burstBytes: 300 });
      let [atMs, sum, throughMs] = [0, 0, 0];
      for (const { bytes, laterMs } of all) {
        atMs += laterMs;
        sum += bytes;
        throughMs = Math.max(throughMs, atMs + bucket.take(bytes, atMs));
      }
      expect(sum).toBeLessThanOrEqual(300 + throughMs + 1e-6);
    }),
  );
});
