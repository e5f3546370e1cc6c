import { sum } from 'es-toolkit/math';
import type { FaultRecord, MeasuredMetric } from '../result/result.ts';
import { resultOf } from './catalogue.ts';
import type { Measured, Span } from './measured.ts';
import { longerThan, nothing } from './metric.ts';
import { NO_TELLING, outages } from './outages.ts';

const underFaults = {
  unit: 'ms',
  definition: 'Total time of all outages while a fault was in force: from its injection until its removal began.',
};
const added = {
  unit: 'ms',
  definition: 'Total time of all outages while no fault was in force, such as for restarts, reconnects and backlogs.',
};

/** Splits the time of all outages. The schedule of the faults bounds the first part, and the system decides the second. */
export function downtimeMetrics(run: Measured, faults: readonly FaultRecord[]): Record<string, MeasuredMetric> {
  const found = outages(run);
  if (found === null) {
    return {
      downtimeUnderFaults: resultOf(underFaults, nothing(NO_TELLING)),
      downtimeAdded: resultOf(added, nothing(NO_TELLING)),
    };
  }
  const inForce = timesInForce(faults, run.endMs);
  const underMs = sum(found.flatMap((outage) => inForce.map((span) => overlapMs(outage, span))));
  const addedMs = Math.max(0, sum(found.map(({ fromMs, toMs }) => toMs - fromMs)) - underMs);
  const n = found.length;
  return {
    downtimeUnderFaults: resultOf(underFaults, { value: underMs, n, interval: null }),
    downtimeAdded: resultOf(
      added,
      found.every(({ isOver }) => isOver)
        ? { value: addedMs, n, interval: null }
        : longerThan(addedMs, 'an outage had not ended with the load', n),
    ),
  };
}

/** Spans that do not overlap. */
function timesInForce(faults: readonly FaultRecord[], endMs: number): readonly Span[] {
  const spans = faults
    .flatMap(({ injectedAtMs, removalAtMs, healedAtMs }) =>
      injectedAtMs === null ? [] : { fromMs: injectedAtMs, toMs: removalAtMs ?? healedAtMs ?? endMs },
    )
    .sort((one, other) => one.fromMs - other.fromMs);
  let coveredMs = 0;
  return spans.map(({ fromMs, toMs }) => {
    const rest = { fromMs: Math.max(fromMs, coveredMs), toMs };
    coveredMs = Math.max(coveredMs, toMs);
    return rest;
  });
}

const overlapMs = (one: Span, other: Span): number =>
  Math.max(0, Math.min(one.toMs, other.toMs) - Math.max(one.fromMs, other.fromMs));
