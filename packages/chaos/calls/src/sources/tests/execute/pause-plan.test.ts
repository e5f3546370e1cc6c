import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Observation } from '../observation.ts';
import { deal, visitOf } from './pause-plan.ts';

const visitsTo = (places: readonly number[]) =>
  places
    .toSorted((one, other) => one - other)
    .map((place, order) => visitOf([{ carrier: `test ${place}`, order } as Observation]));

const anyVisits = fc.array(fc.nat(29), { maxLength: 60 }).map(visitsTo);
const anyWorkers = fc.integer({ min: 1, max: 5 });

test('each visit reaches a worker, and a test with only replays reaches no second one', () => {
  fc.assert(
    fc.property(anyVisits, anyWorkers, fc.boolean(), (visits, workers, takesLong) => {
      const shares = deal(visits, workers, takesLong);

      expect(shares.length).toBeLessThanOrEqual(workers);
      expect(new Set(shares.flat())).toEqual(new Set(visits));
      for (const { carrier: name } of takesLong ? [] : visits)
        expect(shares.filter((share) => share.some(({ carrier }) => carrier === name))).toHaveLength(1);
    }),
    { seed: 1 },
  );
});

test('every worker is offered the last visits with cases, so that none ends early', () => {
  const visits = visitsTo([0, 1, 2]);

  expect(deal(visits, 2, true).map((share) => share.map(({ carrier }) => carrier).toSorted())).toEqual([
    ['test 0', 'test 1', 'test 2'],
    ['test 0', 'test 1', 'test 2'],
  ]);
});
