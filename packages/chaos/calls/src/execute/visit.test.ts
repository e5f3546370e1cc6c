import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Observation } from '../model/observation.ts';
import { deal, visitOf } from './visit.ts';

/** Every third test writes files. */
const tests = new Map(Array.from({ length: 30 }, (_, place) => [`test ${place}`, { writesFiles: place % 3 === 0 }]));

const visitsTo = (places: readonly number[]) =>
  places
    .toSorted((one, other) => one - other)
    .map((place, order) => visitOf([{ carrier: `test ${place}`, order } as Observation]));

const anyVisits = fc.array(fc.nat(tests.size - 1), { maxLength: 60 }).map(visitsTo);
const anyWorkers = fc.integer({ min: 1, max: 5 });

test('each visit reaches a worker, and no test that writes files reaches two', () => {
  fc.assert(
    fc.property(anyVisits, anyWorkers, fc.boolean(), (visits, workers, takesLong) => {
      const shares = deal(visits, workers, tests, takesLong);

      expect(shares.length).toBeLessThanOrEqual(workers);
      expect(new Set(shares.flat())).toEqual(new Set(visits));
      for (const [name, { writesFiles }] of tests)
        if (writesFiles || !takesLong)
          expect(shares.filter((share) => share.some(({ carrier }) => carrier === name)).length).toBeLessThan(2);
    }),
    { seed: 1 },
  );
});

test('every worker is offered the last visits with cases, so that none ends early', () => {
  const visits = visitsTo([0, 1, 2]);

  expect(deal(visits, 2, tests, true).map((share) => share.map(({ carrier }) => carrier).toSorted())).toEqual([
    ['test 0', 'test 1', 'test 2'],
    ['test 1', 'test 2'],
  ]);
});
