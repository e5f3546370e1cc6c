import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, latency, partition, register, seconds } from '@qflow/core';
import { refusesWithoutQuorum } from '../checks/refuses-without-quorum.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

/** Of seven nodes. */
const tolerance = 2;
const regions = [3, 2, 2] as const;
const nodes = { names: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'] };
const cut = (...between: readonly [number, number][]) => partition({ nodes, shape: { regions, between } });

export const multiRegionPartition = experiment({
  name: 'network/multi-region-partition',
  question: 'What do three distant regions do when one of them, or the link between two, is gone?',
  expectation:
    'The others serve again within three seconds, unless the region of three nodes is gone. Then no operation succeeds.',
  about: 'peers',

  cluster: { nodes: 7 },
  beyondTolerance: {
    nodes: 7,
    why: 'without the region of three there is no quorum, and nobody may be told otherwise',
  },
  workload: register({ keys: 3, ratePerSecond: 30 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(17.5),
  timeline: [
    at(seconds(0.2), latency({ nodes, shape: { regions }, delayMs: 25, jitterMs: 5 })),
    at(seconds(2), cut([0, 1], [1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
    // Longer than a silence is before nodes notice that their quorum is gone: what they do then is the question.
    at(seconds(6.5), cut([0, 1], [0, 2]), { lastsMs: seconds(5), outlastsFailover: true }),
    at(seconds(13.5), cut([1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    servesWithinTolerance({ tolerance, withinMs: seconds(3) }),
    refusesWithoutQuorum({ tolerance }),
    recovered({ withinMs: seconds(5), after: ['healed'], tolerance }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
