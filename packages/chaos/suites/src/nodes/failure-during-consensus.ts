import { completedOperations, recovered } from '@qflow/checkers';
import { experiment, register, restart, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';
import { atStepsOfConsensus } from '../timelines.ts';

export const failureDuringConsensus = experiment({
  name: 'nodes/failure-during-consensus',
  question: 'Does it matter at which step of the consensus a proposer or a voter is killed?',
  expectation: 'At no step does a node contradict itself or another, and no acknowledged write is lost.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 60 }),
  baselineMs: seconds(1),
  timeline: [],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],

  // Back at once: a node that has forgotten its vote would cast another in the same election.
  fittedTo: (target) => atStepsOfConsensus(target, restart({ nodes: { role: 'any', count: 1 } }), 100),
});
