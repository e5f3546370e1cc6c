import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, partition, register, seconds } from '@qflow/core';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

/** Of seven nodes. */
const tolerance = 2;

export const asymmetricPartition = experiment({
  name: 'network/asymmetric-partition',
  question: 'Does the cluster go on when a node, even its leader, can only send or only receive?',
  expectation: 'The other nodes serve again within two seconds, and stay linearizable.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(12),
  timeline: [
    // Nobody hears the leader, which hears everybody.
    at(seconds(0.5), partition({ nodes: 'leader', way: 'from' }), { lastsMs: seconds(3), awaitsFailover: true }),
    // The leader is heard, and hears nobody.
    at(seconds(4.5), partition({ nodes: 'leader', way: 'to' }), { lastsMs: seconds(3), outlastsFailover: true }),
    at(seconds(8.5), partition({ nodes: { role: 'any', count: 'tolerance' }, way: 'from' }), {
      lastsMs: seconds(3),
      outlastsFailover: true,
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    servesWithinTolerance({ tolerance, withinMs: seconds(2) }),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
