// The parts of a summary that follow from other parts of a result. A new run and the migration of a stored one share them.
import { sumBy } from 'es-toolkit/math';

export interface Figure {
  readonly value: number | null;
  readonly atLeast?: number | undefined;
  readonly n: number;
}

/** The plain numbers of a summary. A lower bound is no measurement, so it gives null. */
export const numbersOf = ({ mttr, mtbf, availability }: Record<'mttr' | 'mtbf' | 'availability', Figure>) => ({
  mttr: mttr.value,
  mtbf: mtbf.value,
  // Without the rounding, a share of 0.57 would be less than 57 %.
  availability: availability.value === null ? null : Number((availability.value * 100).toPrecision(15)),
});

/** The longest of several outages. One that had not ended may be longer than all others, so it makes the result a lower bound. */
export function longestOf(outages: readonly Figure[]) {
  const known = outages.filter(({ value, atLeast }) => (value ?? atLeast) !== undefined);
  if (known.length === 0) return { value: null, n: 0, reason: 'no experiment has measured it' };
  const longestMs = Math.max(...known.map(({ value, atLeast }) => value ?? atLeast ?? 0));
  const n = sumBy(known, (outage) => outage.n);
  return known.some(({ value }) => value === null)
    ? { value: null, n, atLeast: longestMs, reason: 'an outage had not ended with the load' }
    : { value: longestMs, n, interval: null };
}
