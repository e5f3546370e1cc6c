import { completedOperations, recovered } from '@qflow/checkers';
import { experiment, partition, register, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';
import { atStepsOfConsensus } from '../timelines.ts';

export const partitionDuringConsensus = experiment({
  name: 'network/partition-during-consensus',
  question: 'Does it matter at which step of the consensus the network fails?',
  expectation: 'The cluster stays linearizable, also when the cut-off node returns after the others went on.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 60 }),
  baselineMs: seconds(1),
  timeline: [],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],

  fittedTo: (target) => atStepsOfConsensus(target, partition({ nodes: { role: 'any', count: 1 } }), seconds(1.2)),
});
