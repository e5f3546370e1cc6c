import { expect, test } from 'vitest';
import { charge, simulate } from '../../testing/simulate.ts';
import { internalErrorIn } from './internal-error.ts';

test('a mistake in code is an internal error with its place, also behind another error', () => {
  const wrapped = new Error('db cannot be rewound', { cause: new TypeError('no function') });

  expect(internalErrorIn(wrapped)).toMatch(
    /^internal error at internal-error\.test\.ts:\d+:\d+: TypeError: no function/,
  );
  expect(internalErrorIn(new Error('db cannot be rewound', { cause: new Error('locked') }))).toBeUndefined();
});

test('an experiment that meets one says whose defect it is', async () => {
  function onCase(): never {
    throw new TypeError('no function');
  }

  await expect(simulate('races', { spend: charge }, { onCase })).rejects.toThrow('a defect of Qflow Chaos');
});
