import { completedOperations, recovered } from '@qflow/checkers';
import {
  at,
  crash,
  type Experiment,
  every,
  experiment,
  latency,
  packetLoss,
  partition,
  pause,
  register,
  seconds,
  skewClock,
} from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const leader = { nodes: 'leader' } as const;
const repeats = every(seconds(2.4), 2);

/** Where only one node may fail, the other kinds of failure are those of links. */
const onPoorLinks: Partial<Experiment> = {
  expectation: 'It stays linearizable and fails over, while all links delay and drop packets.',
  workload: register({ keys: 3, ratePerSecond: 30 }),
  timeline: [
    at(seconds(0.2), packetLoss({ nodes: 'all', share: 0.05 })),
    at(seconds(1), latency({ nodes: 'all', delayMs: 20, jitterMs: 10 })),
    at(seconds(2.5), crash(leader), { lastsMs: seconds(1), awaitsFailover: true }),
    at(seconds(5), pause(leader), { lastsMs: seconds(1), awaitsFailover: true }),
  ],
  recovery: { withinMs: seconds(20) },
};

export const consensusRobustness = experiment({
  name: 'distributed/consensus-robustness',
  question: 'Does the consensus survive several kinds of failure at the same time?',
  expectation: 'It stays linearizable, and the nodes serve again within three seconds.',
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
    at(seconds(1.6), partition(leader), { lastsMs: seconds(1), awaitsFailover: true, repeats }),
    at(seconds(1.9), pause(anyNode), { lastsMs: seconds(0.8), repeats }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
  fittedTo: ({ nodes, tolerance }) => (tolerance === 1 ? { ...onPoorLinks, cluster: { nodes } } : {}),
});
