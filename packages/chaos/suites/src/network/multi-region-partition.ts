import { completedOperations, recovered } from '@qflow/checkers';
import { at, clusterNodesOf, type Experiment, experiment, latency, partition, register, seconds } from '@qflow/core';
import { refusesWithoutQuorum } from '../checks/refuses-without-quorum.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

/** Of seven nodes. */
const tolerance = 2;
const regions = [3, 2, 2] as const;
const nodes = { names: ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'] };
const cut = (...between: readonly [number, number][]) => partition({ nodes, shape: { regions, between } });

/** In any other size, two regions are a quorum and one is not. */
function evenRegions(size: number): Partial<Experiment> {
  const all = { names: clusterNodesOf({}, size).map(({ name }) => name) };
  const sizes = [2, 1, 0].map((extra) => Math.floor((size + extra) / 3));
  const apart = (...between: readonly [number, number][]) =>
    partition({ nodes: all, shape: { regions: sizes, between } });
  return {
    expectation: 'Two connected regions go on serving. No operation succeeds while all three are apart.',
    cluster: { nodes: size },
    beyondTolerance: { nodes: size, why: 'no region has a quorum by itself' },
    timeline: [
      at(seconds(0.2), latency({ nodes: all, shape: { regions: sizes }, delayMs: 25, jitterMs: 5 })),
      at(seconds(2), apart([0, 2], [1, 2]), { lastsMs: seconds(6), outlastsFailover: true }),
      at(seconds(9), apart([1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
      at(seconds(13.5), apart([0, 1], [0, 2], [1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
    ],
    recovery: { withinMs: seconds(20) },
  };
}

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
  answeredBy: ['linearizable', 'no-lost-writes', 'serves-within-tolerance', 'refuses-without-quorum'],
  fittedTo: ({ nodes: size, tolerance: bears }) => (size >= 3 && size !== 7 && bears > 0 ? evenRegions(size) : {}),
});
