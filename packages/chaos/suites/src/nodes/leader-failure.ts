import { completedOperations, recovered } from '@qflow/checkers';
import { crash, experiment, register, seconds, when } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

export const leaderFailure = experiment({
  name: 'nodes/leader-failure',
  question:
    'Does the cluster keep every acknowledged write when it loses its leader under load, and then the next one?',
  expectation: 'Another node leads within three seconds each time, and no acknowledged write is lost.',
  about: 'leader',

  cluster: { nodes: 7 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(5),
  timeline: [
    // Stopped by itself with half of its peers told, then killed: whoever leads next must cope with the other half.
    when('proposal-half-sent', crash({ nodes: 'leader' }), {
      afterMs: seconds(0.5),
      label: 'first leader',
      awaitsFailover: true,
      orAtOnce: true,
    }),
    when('proposal-half-sent', crash({ nodes: 'leader' }), {
      afterMs: seconds(2.5),
      label: 'next leader',
      awaitsFailover: true,
      orAtOnce: true,
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
