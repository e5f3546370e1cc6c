import type { PatternFinding } from '../../result/pattern.ts';

export type Finding = Pick<PatternFinding, 'state' | 'summary' | 'n' | 'figures'>;

const finding =
  (state: Finding['state']) =>
  (summary: string, n = 0, figures: Finding['figures'] = {}): Finding => ({ state, summary, n, figures });

export const present = finding('present');
export const absent = finding('absent');
export const notObserved = finding('not-observed');

/** Rounded to a whole number; 0 without values. */
export const quantile = (values: readonly number[], share: number): number =>
  Math.round(values.toSorted((one, other) => one - other)[Math.round(share * (values.length - 1))] ?? 0);

export const median = (values: readonly number[]): number => quantile(values, 0.5);

export const time = (ms: number): string => (ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`);

/** Whether the middle half of these durations lies close together. */
export const agree = (durationsMs: readonly number[]): boolean =>
  quantile(durationsMs, 0.75) - quantile(durationsMs, 0.25) <= 20 + 0.2 * median(durationsMs);

/** One time, or a range where the durations scatter. */
export const typical = (durationsMs: readonly number[]): string =>
  agree(durationsMs)
    ? time(median(durationsMs))
    : `${time(quantile(durationsMs, 0.1))} to ${time(quantile(durationsMs, 0.9))}`;
