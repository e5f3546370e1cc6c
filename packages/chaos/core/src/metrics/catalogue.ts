import * as z from 'zod';
import { messageOf } from '../cluster/bounded.ts';
import { type MeasuredMetric, metricSchema } from '../result/result.ts';
import { availability, timeAvailability } from './availability.ts';
import { degradation, latencyMetrics, throughputMetrics } from './latency.ts';
import type { Measured } from './measured.ts';
import { type Measurement, type Metric, nothing } from './metric.ts';
import { mtbf } from './mtbf.ts';
import { harmToRecovery, healToRecovery, longestOutage, mttr } from './mttr.ts';
import { timeToDetect, timeToFirstSuccess } from './time-to-detect.ts';

/** Every metric. */
export const metricCatalogue: readonly Metric[] = [
  availability,
  timeAvailability,
  mttr,
  longestOutage,
  harmToRecovery,
  healToRecovery,
  mtbf,
  timeToDetect,
  timeToFirstSuccess,
  ...throughputMetrics,
  ...latencyMetrics,
  degradation,
];

/** All metrics of a run, by name, and those of the user's own. */
export const measureAll = (run: Measured, own: readonly Metric[] = []): Record<string, MeasuredMetric> =>
  Object.fromEntries(
    [...new Set([...metricCatalogue, ...own])].map((metric) => [metric.name, measuredBy(metric, run)]),
  );

/** A metric that throws must not cost the run its verdict. */
function measuredBy(metric: Metric, run: Measured): MeasuredMetric {
  try {
    return metricSchema.parse(resultOf(metric, metric.measure(run)));
  } catch (thrown) {
    const cause = thrown instanceof z.ZodError ? 'it must return { value, n, interval }' : messageOf(thrown);
    return resultOf(metric, nothing(`the metric failed: ${cause}`));
  }
}

/** A measurement as it stands in the result. A number that is not finite is none. */
export function resultOf(
  { unit, definition }: Pick<Metric, 'unit' | 'definition'>,
  found: Measurement,
): MeasuredMetric {
  const base = { unit, definition, n: found.n };
  const interval = found.interval === undefined || found.interval === null ? null : [...found.interval];
  if (found.value === null || !Number.isFinite(found.value)) {
    const reason = 'reason' in found ? found.reason : 'it is not a finite number';
    const isKnown = 'atLeast' in found && Number.isFinite(found.atLeast);
    return { ...base, value: null, interval: null, reason, ...(isKnown ? { atLeast: found.atLeast } : {}) };
  }
  return { ...base, value: found.value, interval: interval as [number, number] | null };
}
