import {
  agreement,
  completedOperations,
  consistentVotes,
  linearizable,
  noLostWrites,
  recovered,
} from '@qflow/checkers';
import { at, crash, every, experiment, partition, pause, register, seconds, skewClock, when } from '@qflow/core';
import { decidesOnce } from '@qflow/plugin';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const repeats = every(seconds(2.4), 2);

export const consensusRobustness = experiment({
  name: 'distributed/consensus-robustness',
  question: 'Does the consensus survive several kinds of failure at the same time?',
  expectation:
    'Nodes decide the same, each height once, and only what was proposed. They serve again within three seconds.',
  about: 'quorum',

  // Two may fail at once.
  cluster: { nodes: 7 },
  needsEveryVictim: true,
  workload: register({ keys: 3, ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(7),
  timeline: [
    at(seconds(0.2), skewClock({ ...anyNode, aheadMs: -3_600_000, rate: 3 }), {
      lastsMs: seconds(1.6),
      repeats,
      ifPossible: true,
    }),
    at(seconds(0.5), crash(anyNode), { lastsMs: seconds(0.8), repeats }),
    // In the middle of its view, which lasts until the others give it up.
    when('proposal-half-sent', partition({ nodes: 'leader' }), {
      afterMs: seconds(1.6),
      lastsMs: seconds(1),
      awaitsFailover: true,
      repeats,
      orAtOnce: true,
    }),
    at(seconds(1.9), pause(anyNode), { lastsMs: seconds(0.8), repeats }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
    linearizable({ budget: { steps: 10e6 } }),
    agreement(),
    decidesOnce(),
    consistentVotes(),
    noLostWrites(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
