import { agreement, bank, completedOperations, consistentVotes, recovered } from '@qflow/checkers';
import { at, experiment, partition, seconds, spending, type Workload } from '@qflow/core';
import { spentOnce } from '../checks/spent-once.ts';
import { needingSnapshots } from '../loads.ts';

const purses = 56;
const attempts = 4;
const opening = 100;
const burst = attempts + 1;

/** Each burst spends one purse four times, beside a write that shows service after the last purse is spent. */
function racingSpenders(): Workload {
  const options = { purses, attempts, opening, ratePerSecond: 25, reads: 0, burst, timeoutMs: 5_000 };
  const { options: _, ...workload } = spending(options);
  return {
    ...workload,
    begin(random) {
      const spend = workload.begin(random);
      return (sequence) => (sequence % burst === 0 ? workload.probe(String(sequence)) : spend(sequence));
    },
  };
}

export const doubleSpending = experiment({
  name: 'byzantine/double-spending',
  question: 'Can a client spend the same money twice through several nodes at once?',
  expectation:
    'At most one of the transfers succeeds, also while nodes cannot reach each other. No money appears or disappears.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: racingSpenders(),
  baselineMs: seconds(1),
  harmMs: seconds(4.5),
  timeline: [
    at(seconds(0.5), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(3), awaitsFailover: true }),
  ],
  recovery: { withinMs: seconds(20) },
  checks: [
    spentOnce(),
    bank({ total: (purses + attempts) * opening }),
    agreement(),
    consistentVotes(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 40, phase: 'harm' }),
  ],
  answeredBy: ['spent-once', 'bank'],
  fittedTo: needingSnapshots,
});
