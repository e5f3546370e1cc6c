import type { Span } from './measured.ts';
import { longerThan, type Measurement, type Metric, nothing } from './metric.ts';
import { NO_TELLING, observedSpan, outagesOfFaults } from './outages.ts';

/** Up-time per outage. It says how the system fares under this schedule of harm, not how often it would fail by itself. */
export const mtbf: Metric = {
  name: 'mtbf',
  unit: 'ms',
  definition:
    'Time outside the outages of MTTR ÷ their number, or longer than the time observed without one. It depends on how often faults were injected, and predicts nothing about normal operation.',
  measure(run) {
    const observed = observedSpan(run);
    const found = outagesOfFaults(run);
    if (observed === undefined || found === null) return nothing(NO_TELLING);
    return betweenFailures(observed.toMs - observed.fromMs, found);
  },
};

/** Up-time ÷ outages, of one run or of several together. */
export function betweenFailures(observedMs: number, found: readonly Span[]): Measurement {
  if (found.length === 0) return longerThan(observedMs, `no outage in ${Math.round(observedMs)} ms: longer than that`);
  const upMs = observedMs - found.reduce((sum, { fromMs, toMs }) => sum + (toMs - fromMs), 0);
  return { value: Math.max(0, upMs) / found.length, n: found.length, interval: null };
}
