import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, holdConnections, register, resetLinks, seconds } from '@qflow/core';
import { servesThoseConnected } from '../checks/serves-those-connected.ts';
import { registerSafety } from '../register-safety.ts';

export const connectionPoolExhaustion = experiment({
  name: 'resources/connection-pool-exhaustion',
  question: 'Do idle clients that hold all connections of a node shut out its other clients and its peers?',
  expectation: 'The node serves its connected clients. Its peers can connect, however many idle clients wait.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 25, timeoutMs: 5_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.2), holdConnections({ nodes: { role: 'any', count: 1 } }), { label: 'crowded', lastsMs: seconds(6) }),
    at(seconds(2.5), resetLinks({ nodes: { sameAs: 'crowded' } }), {
      lastsMs: seconds(0.2),
      ifPossible: true,
    }),
  ],
  takes: { memoryMegabytes: 200 },
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    servesThoseConnected({ share: 0.25, under: 'hold-connections' }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['serves-those-connected'],
});
