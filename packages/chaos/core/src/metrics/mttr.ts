import { sumBy } from 'es-toolkit/math';
import type { Interval } from './measured.ts';
import { longerThan, type Measurement, type Metric, nothing } from './metric.ts';
import { lengthOf, NO_TELLING, type Outage, outages, outagesOfFaults } from './outages.ts';
import { meanTimeOf } from './statistics.ts';

const NONE = 'no fault caused an outage';

export const mttr: Metric = {
  name: 'mttr',
  unit: 'ms',
  definition:
    'Mean time to recover from a fault, over the faults that caused an outage. Each fault counts with its longest outage, and overlapping faults count as one.',
  measure(run) {
    const found = outagesOfFaults(run);
    return found === null ? nothing(NO_TELLING) : repairOf(found);
  },
};

export const longestOutage: Metric = {
  name: 'longestOutage',
  unit: 'ms',
  definition:
    'Length of the longest outage, 0 without one. In an outage, responses within 10 × the median of the baseline fall under 0.9 × their share in it, until a request succeeds.',
  measure(run) {
    // An objective holds in the ramp of a production run too.
    const phases = new Map([...run.phases].filter(([phase]) => phase !== 'harm' || !run.phases.has('ramp')));
    const found = outages({ ...run, phases });
    return found === null ? nothing(NO_TELLING) : longestOf(found, 'an outage had not ended with the load');
  },
};

export const healToRecovery: Metric = {
  name: 'healToRecovery',
  unit: 'ms',
  definition: 'Longest time from the removal of a fault until every node served steadily and had caught up.',
  measure: ({ recoveries = [] }) =>
    recoveries.length === 0 ? nothing('no recovery was timed') : longestOf(recoveries, 'the system did not recover'),
};

export const harmToRecovery: Metric = {
  name: 'harmToRecovery',
  unit: 'ms',
  definition: 'Mean time from the injection of a fault to the end of its longest outage.',
  measure(run) {
    const found = outagesOfFaults(run);
    if (found === null) return nothing(NO_TELLING);
    return repairOf(found.map((outage) => ({ ...outage, fromMs: outage.faultMs })));
  },
};

/** The mean length of outages, of one run or of several together. It is a lower bound if one of them never ended. */
export function repairOf(found: readonly Outage[]): Measurement {
  const lasting = found.filter(({ isOver }) => !isOver).length;
  if (lasting === 0) return meanTimeOf(found.map(lengthOf), NONE);
  const atLeast = sumBy(found, lengthOf) / found.length;
  const which = found.length === 1 ? 'the outage' : `${lasting} of ${found.length} outages`;
  return longerThan(
    atLeast,
    `longer than ${Math.round(atLeast)} ms: ${which} had not ended with the load`,
    found.length,
  );
}

function longestOf(intervals: readonly Interval[], ifNotOver: string): Measurement {
  const value = intervals.reduce((longest, one) => Math.max(longest, lengthOf(one)), 0);
  if (intervals.every(({ isOver }) => isOver)) return { value, n: intervals.length, interval: null };
  return longerThan(value, ifNotOver, intervals.length);
}
