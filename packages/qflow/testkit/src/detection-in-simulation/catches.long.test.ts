import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { detections } from '../detection/catalogue.ts';
import { measuredIn } from '../detection/detection.ts';
import { type MeasuredSeed, measure, summaryOf } from '../detection/measure.ts';

/** `detection/main.ts` measures the full count. */
const seeds = seedCount(4, 20);

/** Experiments of which fewer seeds run, by how much. */
const long = [
  [/^network\//, 4],
  [/recovery-time-analysis$/, 2],
] as const;

const cases = measuredIn('simulation', detections).map((detection) => ({
  ...detection,
  title: `${detection.experiment}, ${detection.links === undefined ? 'healthy' : 'unruly'} links`,
  // Their runs take several seconds, and most catch theirs in every seed or in none.
  count: Math.ceil(seeds / (long.find(([name]) => name.test(detection.experiment))?.[1] ?? 1)),
}));

describe('in simulation', () => {
  test.each(cases)(
    '$title: passes on the sound engine in each of $count seeds, and catches $brokenNode',
    async ({ title, count, ...detection }) => {
      // One that is never caught says nothing, however few the seeds are.
      const least = Math.max(1, Math.floor(detection.leastShare * count));
      const measured = await measure(detection, count, least);

      console.info(`${title}: ${detection.brokenNode} caught in ${summaryOf(measured)} of ${count} seeds`);
      expect(measured.filter(({ sound }) => sound.verdict !== 'pass')).toEqual([]);
      expect(measured.filter(isCaught).length).toBeGreaterThanOrEqual(least);
    },
    900_000,
  );
});

const isCaught = ({ caughtBy }: MeasuredSeed): boolean => caughtBy.length > 0;
