import { type ChaosTestResults, counted, type ExperimentResult } from '@qflow/core';
import { median } from 'es-toolkit/math';
import * as z from 'zod';
import { detailsOf, failurePointsOf } from '../details.ts';
import { duration, measured } from '../quantities.ts';

/** `atLeast` stands in for a value that is only known to be greater. `n` counts the samples. `underFaultsMs` is the rest of the downtime. */
export const readingSchema = z.object({
  value: z.number().nullable(),
  atLeast: z.number().optional(),
  n: z.number(),
  underFaultsMs: z.number().optional(),
  /** There is no value because there was nothing to time, as for the MTTR without an outage. */
  isNone: z.literal(true).optional(),
});
export type Reading = z.infer<typeof readingSchema>;

/** One of the metrics of a whole run that the page and the console both show. */
export interface KeyMetric {
  readonly name: string;
  readonly title: string;
  readonly unit: 'ms' | 'share' | 'ratio' | 'violation';
  readonly better: 'lower' | 'higher';
  /** Absent: the result has the definition, as the release that measured it has worded it. */
  readonly definition?: string;
  read(result: ChaosTestResults): Reading;
  /** The samples behind a reading, in a few words. */
  basis(reading: Reading): string;
}

const readingOf = ({ value, atLeast, n }: Reading): Reading => ({
  value,
  n,
  ...(atLeast === undefined ? {} : { atLeast }),
});

export const keyMetrics: readonly KeyMetric[] = [
  {
    name: 'mttr',
    title: 'MTTR',
    unit: 'ms',
    better: 'lower',
    read: ({ summary: { metrics } }) => ({
      ...readingOf(metrics.mttr),
      // A bound on the MTBF shows that outages were looked for, and that none was found.
      ...(metrics.mttr.n === 0 && (metrics.mtbf.atLeast ?? 0) > 0 && { isNone: true }),
    }),
    basis: ({ n: samples }) => (samples === 0 ? 'no outage' : `mean of ${counted(samples, 'outage')}`),
  },
  {
    name: 'longestOutage',
    title: 'Longest outage',
    unit: 'ms',
    better: 'lower',
    read: ({ summary }) => readingOf(summary.metrics.longestOutage),
    basis: ({ value, n: samples }) =>
      value === null ? 'an outage had not ended' : samples === 0 ? 'no outage' : `of ${counted(samples, 'outage')}`,
  },
  {
    name: 'mtbf',
    title: 'MTBF',
    unit: 'ms',
    better: 'higher',
    read: ({ summary: { metrics } }) => (metrics.mtbf.atLeast === 0 ? { value: null, n: 0 } : readingOf(metrics.mtbf)),
    basis: ({ n: samples }) => (samples === 0 ? 'no outage' : 'under injected faults'),
  },
  {
    name: 'availability',
    title: 'Availability',
    unit: 'share',
    better: 'higher',
    definition: 'Successful requests ÷ all requests, during faults and recovery. A timeout is no success.',
    read: ({ summary }) => readingOf(summary.metrics.availability),
    basis: ({ n: samples }) => `of ${counted(samples, 'request')}`,
  },
  {
    name: 'downtimeAdded',
    title: 'Added downtime',
    unit: 'ms',
    better: 'lower',
    definition:
      'Total time of outages while no fault was in force: restarts, reconnects and backlogs. Beside it stands their time under faults, which the experiments chose. Both lower the availability.',
    read: (result) => downtime(detailsOf(result)),
    basis: ({ underFaultsMs = 0 }) => `beside ${duration(underFaultsMs)} under faults`,
  },
  {
    name: 'degradation',
    title: 'Degradation',
    unit: 'ratio',
    better: 'lower',
    definition:
      'p99 latency of successful requests during the faults ÷ that before them, after the warm-up; the median of the experiments. Up to 1× it reads "none".',
    read: (result) => medianDegradation(detailsOf(result)),
    basis: ({ n: samples }) => (samples === 1 ? 'p99 against baseline' : `p99, median of ${samples}`),
  },
  {
    name: 'consistency',
    title: 'Consistency',
    unit: 'violation',
    better: 'lower',
    definition:
      'Failed checks of safety and durability, such as for stale reads, duplicates and lost writes. Accepted failures are counted, and inconclusive checks are not.',
    read: violations,
    basis: ({ n: samples }) => (samples === 0 ? 'of safety or durability' : `in ${counted(samples, 'check')}`),
  },
];

/** A reading as people read it; null where nothing was measured. */
export function readingText({ unit }: KeyMetric, reading: Reading): string | null {
  if (reading.isNone) return 'none';
  if (reading.value === null && reading.atLeast === undefined) return null;
  // Faults make nothing faster: a smaller ratio is noise, or the slow requests have failed.
  if (unit === 'ratio' && reading.value !== null && reading.value <= 1) return 'none';
  return unit === 'violation' ? counted(reading.value ?? 0, unit) : measured({ ...reading, unit });
}

function downtime(details: readonly ExperimentResult[]): Reading {
  const all = details.flatMap(({ metrics: { downtimeAdded: added, downtimeUnderFaults: under } }) =>
    added === undefined || typeof under?.value !== 'number' ? [] : { ...added, underMs: under.value },
  );
  if (all.length === 0) return { value: null, n: 0 };
  const sum = (of: (one: (typeof all)[number]) => number): number => all.reduce((total, one) => total + of(one), 0);
  const addedMs = sum(({ value, atLeast }) => value ?? atLeast ?? 0);
  return {
    ...(all.some(({ value }) => value === null) ? { value: null, atLeast: addedMs } : { value: addedMs }),
    n: sum(({ n }) => n),
    underFaultsMs: sum(({ underMs }) => underMs),
  };
}

function medianDegradation(details: readonly ExperimentResult[]): Reading {
  const ratios = details.flatMap(({ metrics }) => metrics.degradation?.value ?? []);
  return { value: ratios.length === 0 ? null : median(ratios), n: ratios.length };
}

const isAboutData = ({ category }: { readonly category?: string | undefined }): boolean =>
  category === 'safety' || category === 'durability';

/** The failed checks about data. Each has a failure point, unless it is accepted. */
function violations(result: ChaosTestResults): Reading {
  const accepted = detailsOf(result).flatMap((detail) => detail.accepted?.filter(isAboutData) ?? []).length;
  const failed = failurePointsOf(result).filter(isAboutData).length + accepted;
  const decided = detailsOf(result).flatMap(({ checks }) =>
    checks.filter((check) => isAboutData(check) && check.verdict !== 'inconclusive'),
  );
  return { value: failed + decided.length === 0 ? null : failed, n: decided.length + accepted };
}
