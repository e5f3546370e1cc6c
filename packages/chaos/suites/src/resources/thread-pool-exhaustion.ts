import { type Checker, completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, seconds } from '@qflow/core';
import { availableFor } from '../checks/available-for.ts';
import { degradesAtMost } from '../checks/degrades-at-most.ts';
import { registerSafety } from '../register-safety.ts';
import { slowRequests } from '../slow-requests.ts';

/** Slow requests cause no failover, so a promised one excuses no request. */
const withoutFailover = ({ relaxedTo, promise: _, ...check }: Checker): Checker => ({
  ...check,
  relaxedTo: ({ loadShare }) => withoutFailover(relaxedTo!({ loadShare })),
});

export const threadPoolExhaustion = experiment({
  name: 'resources/thread-pool-exhaustion',
  question: 'Do the slow requests of some clients delay the requests of others?',
  expectation: 'Nine of ten other requests are served, and 99 of 100 take at most fifteen times as long.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(5),
  timeline: [at(seconds(0.2), slowRequests({ nodes: 'all' }), { lastsMs: seconds(4) })],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    withoutFailover(availableFor({ share: 0.9, phase: 'harm' })),
    withoutFailover(degradesAtMost({ factor: 15, baselineAtLeastMs: 80 })),
    recovered({ withinMs: seconds(3), after: ['healed'] }),
    completedOperations({ atLeast: 20, phase: 'harm' }),
  ],
  answeredBy: ['available', 'degrades-at-most'],
});
