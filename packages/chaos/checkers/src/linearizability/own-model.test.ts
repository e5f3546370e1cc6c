import { expect, test } from 'vitest';
import type { Json } from '../history/history.ts';
import { historyOf } from '../testing/shorthand.ts';
import { linearizable } from './linearizable.ts';
import type { Model } from './models/model.ts';

const semaphore: Model<number> = {
  name: 'semaphore',
  init: () => 2,
  step: (free, { f }) => (f === 'enter' ? (free > 0 ? free - 1 : undefined) : free + 1),
};
const did = (process: number, f: string, value = '') => [
  `${process} invoke ${f} ${value}`.trim(),
  `${process} ok ${f} ${value}`.trim(),
];

test("a model of one's own needs no more than a start and a step", () => {
  const check = (...lines: string[]) => linearizable({ model: semaphore as Model }).check(historyOf(...lines));
  expect(check(...did(1, 'enter'), ...did(2, 'enter')).verdict).toBe('pass');
  expect(check(...did(1, 'enter'), ...did(2, 'enter'), ...did(3, 'enter'))).toMatchObject({
    verdict: 'fail',
    reason:
      'no order of the operations explains "enter null" by process 3 (events 4–5), when the state could only be 0',
  });
  expect(check(...did(1, 'enter'), ...did(2, 'enter'), '1 invoke leave', ...did(3, 'enter')).verdict).toBe('pass');
});

test('a model may say what is apart, what is equal, and how a call reads', () => {
  const bags: Model<readonly Json[]> = {
    name: 'bags',
    init: () => [],
    step: (state, { f, value }) =>
      f === 'put' ? [...state, value] : state.includes(value) ? state.toSpliced(state.indexOf(value), 1) : undefined,
    partition: ({ value }) => typeof value,
    equal: (one, other) => one.length === other.length && one.every((item) => other.includes(item)),
    describe: ({ f, value }) => `${f} of ${value}`,
  };
  const check = (...lines: string[]) => linearizable({ model: bags as Model }).check(historyOf(...lines));
  const filled = [...did(1, 'put', '1'), ...did(1, 'put', '"a"'), ...did(2, 'put', '2')];
  expect(check(...filled, ...did(1, 'take', '2'), ...did(2, 'take', '"a"'))).toMatchObject({
    verdict: 'pass',
    measured: [{ objects: 2 }],
  });
  expect(check(...filled, ...did(1, 'take', '"b"'))).toMatchObject({
    verdict: 'fail',
    reason: expect.stringContaining('of "string" explains "take of b" by process 1'),
  });
});
