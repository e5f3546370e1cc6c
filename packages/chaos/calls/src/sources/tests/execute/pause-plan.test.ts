import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Observation } from '../observation.ts';
import { deal, pausePlanOf, withShortEnd } from './pause-plan.ts';

const pausePlansTo = (places: readonly number[]) =>
  places
    .toSorted((one, other) => one - other)
    .map((place, order) => pausePlanOf([{ carrier: `test ${place}`, order } as Observation]));

const anyPausePlans = fc.array(fc.nat(29), { maxLength: 60 }).map(pausePlansTo);
const anyWorkers = fc.integer({ min: 1, max: 5 });

test('each pause plan reaches a worker, and a test with only replays reaches no second one', async () => {
  await fc.assert(
    fc.property(anyPausePlans, anyWorkers, fc.boolean(), (pausePlans, workers, takesLong) => {
      const shares = deal(pausePlans, workers, takesLong);

      expect(shares.length).toBeLessThanOrEqual(workers);
      expect(new Set(shares.flat())).toEqual(new Set(pausePlans));
      for (const { carrier: name } of takesLong ? [] : pausePlans)
        expect(shares.filter((share) => share.some(({ carrier }) => carrier === name))).toHaveLength(1);
    }),
    { seed: 1 },
  );
});

test('every worker is offered the last pause plans with cases, so that none ends early', () => {
  const pausePlans = pausePlansTo([0, 1, 2]);

  expect(deal(pausePlans, 2, true).map((share) => share.map(({ carrier }) => carrier).toSorted())).toEqual([
    ['test 0', 'test 1', 'test 2'],
    ['test 0', 'test 1', 'test 2'],
  ]);
});

test.each([
  [1, [1, 2, 3, 4, 5, 6, 7, 8, 9]],
  [2, [1, 2, 3, 9, 8, 7, 6, 5, 4]],
  [4, [1, 2, 3, 4, 9, 8, 7, 6, 5]],
])('%i workers keep the urgent pause plans first, and end with the short ones', (workers, expected) => {
  const queue = pausePlansTo([1, 2, 3, 4, 5, 6, 7, 8, 9]).map((one, at) => ({ ...one, expectedMs: () => at + 1 }));

  expect(withShortEnd(queue, workers).map((one) => one.expectedMs?.())).toEqual(expected);
});
