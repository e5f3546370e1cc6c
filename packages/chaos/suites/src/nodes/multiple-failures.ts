import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

export const multipleFailures = experiment({
  name: 'nodes/multiple-failures',
  question: 'Does the cluster keep every acknowledged write when as many nodes as it tolerates die at once?',
  expectation: 'The other nodes serve again within three seconds, and no acknowledged write is lost.',
  about: 'peers',

  cluster: { nodes: 7 },
  needsEveryVictim: true,
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(3.6),
  timeline: [at(seconds(0.5), crash({ nodes: { role: 'any', count: 'tolerance' } }), { awaitsFailover: true })],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
