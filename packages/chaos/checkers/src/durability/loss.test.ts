import { expect, test } from 'vitest';
import { operations } from '../history/operations.ts';
import { historyOf } from '../testing/shorthand.ts';
import { lossEvidence } from './loss.ts';

test('the losses of two faults are two spans, and the longer one counts', () => {
  const add = (atMs: number) => [`@${atMs} 1 invoke add s=${atMs}`, `1 ok add s=${atMs}`];
  const history = historyOf(...add(100), ...add(400), '@900 nemesis crash healed', ...add(5_000), ...add(5_100));

  expect(lossEvidence(history, operations(history), 9)).toEqual({
    lostWrites: 4,
    acknowledgedWrites: 9,
    lostSpanMs: 301,
  });
});
