import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, fullDisk, register, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

export const storageExhaustion = experiment({
  name: 'resources/storage-exhaustion',
  question: 'What does a node do when its disk fills up in the middle of a write?',
  expectation: 'It acknowledges nothing that it could not store. Once there is space it goes on, and nothing is lost.',
  about: 'peers',

  cluster: { nodes: 7 },
  // Large values soon use up the space that a store has reserved.
  workload: register({ keys: 12, ratePerSecond: 40, valueBytes: 16_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.2), fullDisk({ nodes: { role: 'follower', count: 1 } }), { lastsMs: seconds(1.5) }),
    at(seconds(3), fullDisk({ nodes: { role: 'leader', count: 'tolerance' } }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
