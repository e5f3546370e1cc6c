import { completedOperations, linearizable, noLostElements, noLostWrites } from '@qflow/checkers';
import {
  at,
  bandwidth,
  clusterNodesOf,
  crash,
  type Experiment,
  latency,
  packetLoss,
  partition,
  pause,
  register,
  seconds,
  set,
  spending,
  type Target,
  type Workload,
} from '@qflow/core';
import { clamp } from 'es-toolkit/math';
import { needingSnapshots } from './loads.ts';

/** The changes that let another system answer a built-in experiment, or null where it stays as written. */
type Counterpart = (target: Target, nodes: number) => Partial<Experiment> | null;

const leader = { nodes: 'leader' } as const;
const answeredBy = ['linearizable', 'no-lost-writes'];
const SPENDING_BURST = 5;

/** Each burst spends one purse four times, beside a write that shows service after the last purse is spent. */
function racingSpenders(): Workload {
  const { options: _, ...workload } = spending({
    ratePerSecond: 25,
    reads: 0,
    burst: SPENDING_BURST,
    timeoutMs: 5_000,
  });
  return {
    ...workload,
    begin(random) {
      const spend = workload.begin(random);
      return (sequence) => (sequence % SPENDING_BURST === 0 ? workload.probe(String(sequence)) : spend(sequence));
    },
  };
}

/** The size of a value, which is large unless the rate is. */
const valueSizes = { leastBytes: 1_000, mostBytes: 60_000 };

/** A load of large values that writes about so many bytes a second at the target's rate, with the exact figure. */
function bulkWrites(target: Target, wantedBytesPerSecond: number): { workload: Workload; bytesPerSecond: number } {
  const ratePerSecond = target.ratePerSecond ?? 25;
  const writesPerSecond = ratePerSecond / 2;
  const { leastBytes, mostBytes } = valueSizes;
  const valueBytes = clamp(Math.round(wantedBytesPerSecond / writesPerSecond), leastBytes, mostBytes);
  const workload = register({
    keys: 3,
    ratePerSecond,
    valueBytes,
    mix: { read: 1, write: 1, cas: 0 },
    timeoutMs: 4_000,
  });
  // At a lower rate the links would have room.
  return { workload: { ...workload, isRateStated: true }, bytesPerSecond: valueBytes * writesPerSecond };
}

const bulkChecks = () => [
  linearizable({ budget: { steps: 10e6 } }),
  noLostWrites(),
  completedOperations({ atLeast: 100, phase: 'harm' }),
];

function threeRegions(size: number): Partial<Experiment> {
  const nodes = { names: clusterNodesOf({}, size).map(({ name }) => name) };
  const regions = [2, 1, 0].map((extra) => Math.floor((size + extra) / 3));
  const cut = (...between: readonly [number, number][]) => partition({ nodes, shape: { regions, between } });
  return {
    expectation: 'Two connected regions go on serving. No operation succeeds while all three are apart.',
    beyondTolerance: { nodes: size, why: 'no region has a quorum by itself' },
    timeline: [
      at(seconds(0.2), latency({ nodes, shape: { regions }, delayMs: 25, jitterMs: 5 })),
      at(seconds(2), cut([0, 2], [1, 2]), { lastsMs: seconds(6), outlastsFailover: true }),
      at(seconds(9), cut([1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
      at(seconds(13.5), cut([0, 1], [0, 2], [1, 2]), { lastsMs: seconds(3), outlastsFailover: true }),
    ],
    answeredBy: [...answeredBy, 'serves-within-tolerance', 'refuses-without-quorum'],
  };
}

/** For replicated systems, by the name of the built-in experiment. */
export const counterparts: Readonly<Record<string, Counterpart>> = {
  'byzantine/double-spending': (target) => ({
    workload: racingSpenders(),
    timeline: [
      at(seconds(0.5), partition({ ...leader, shape: 'aside' }), { lastsMs: seconds(3), awaitsFailover: true }),
    ],
    answeredBy: ['spent-once', 'bank'],
    ...needingSnapshots(target),
  }),

  'network/multi-region-partition': (_, nodes) => (nodes >= 3 && nodes !== 7 ? threeRegions(nodes) : null),

  'network/healing-and-reconciliation': () => ({
    expectation: 'Every node catches up, and returns every acknowledged write.',
    workload: set({ ratePerSecond: 30 }),
    harmMs: seconds(11),
    timeline: [
      at(seconds(0.5), partition({ ...leader, shape: 'aside' }), { lastsMs: seconds(10), awaitsFailover: true }),
    ],
    checks: [noLostElements(), completedOperations({ atLeast: 50, phase: 'harm' })],
  }),

  // As written it takes two nodes at once.
  'distributed/consensus-robustness': (target, nodes) =>
    target.tolerance(nodes) > 1
      ? null
      : {
          expectation: 'It stays linearizable and fails over, while all links delay and drop packets.',
          workload: register({ keys: 3, ratePerSecond: 30 }),
          timeline: [
            at(seconds(0.2), packetLoss({ nodes: 'all', share: 0.05 })),
            at(seconds(1), latency({ nodes: 'all', delayMs: 20, jitterMs: 10 })),
            at(seconds(2.5), crash(leader), { lastsMs: seconds(1), awaitsFailover: true }),
            at(seconds(5), pause(leader), { lastsMs: seconds(1), awaitsFailover: true }),
          ],
        },

  'network/congestion'(target) {
    const { workload, bytesPerSecond } = bulkWrites(target, 256_000);
    return {
      expectation: 'Writes take all of a link. The cluster goes on serving, and stays linearizable.',
      workload,
      timeline: [at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond }), { lastsMs: seconds(14) })],
      checks: bulkChecks(),
      answeredBy,
    };
  },

  'resources/bandwidth-exhaustion'(target) {
    const { workload, bytesPerSecond } = bulkWrites(target, 100_000);
    return {
      question: 'Can nodes still agree while a restarted node catches up over narrow links?',
      expectation: 'The cluster goes on serving, stays linearizable, and the node catches up.',
      workload,
      baselineMs: seconds(2),
      timeline: [
        // Writes take half of a link, so the backlog fills it for about as long as the node was down.
        at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: 2 * bytesPerSecond })),
        at(seconds(2), crash({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(3) }),
      ],
      checks: bulkChecks(),
      answeredBy,
    };
  },
};
