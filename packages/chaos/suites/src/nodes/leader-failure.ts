import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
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
    at(seconds(0.5), crash({ nodes: 'leader' }), { label: 'first leader', awaitsFailover: true }),
    at(seconds(2.5), crash({ nodes: 'leader' }), { label: 'next leader', awaitsFailover: true }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
