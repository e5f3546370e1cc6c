import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, partition, register, seconds } from '@qflow/core';
import { refusesWithoutQuorum } from '../checks/refuses-without-quorum.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

/** Of seven nodes. */
const tolerance = 2;
const tooMany = { role: 'any', count: 'too-many' } as const;

export const splitBrain = experiment({
  name: 'network/split-brain',
  question: 'Can both sides of a partition believe that they are the system?',
  expectation:
    'The side with a quorum serves again within three seconds. Where neither side has a quorum, no operation succeeds.',
  about: 'peers',

  cluster: { nodes: 7 },
  beyondTolerance: { nodes: 7, why: 'what the sides do when none of them is a quorum is half of the question' },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(14),
  timeline: [
    at(seconds(0.5), partition({ nodes: { role: 'any', count: 'tolerance' }, shape: 'aside' }), {
      awaitsFailover: true,
      outlastsFailover: true,
      lastsMs: seconds(3),
    }),
    at(seconds(4.5), partition({ nodes: { role: 'leader', count: 'tolerance' }, shape: 'aside' }), {
      awaitsFailover: true,
      lastsMs: seconds(3),
    }),
    // Longer than a silence is before nodes notice that their quorum is gone: what they do then is the question.
    at(seconds(8.5), partition({ nodes: tooMany, shape: 'aside' }), {
      outlastsFailover: true,
      lastsMs: seconds(5),
      // Where one of two sides is sure to have a quorum, its nodes are cut off from each other too: three nodes split three ways.
      otherwise: partition({ nodes: tooMany }),
      // Only where a single node is a quorum, there is no side without one.
      ifPossible: true,
      judgedBy: ['refuses-without-quorum'],
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    servesWithinTolerance({ tolerance, withinMs: seconds(3) }),
    refusesWithoutQuorum({ tolerance }),
    recovered({ withinMs: seconds(5), after: ['healed'], tolerance }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
