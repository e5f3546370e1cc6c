import { completedOperations, recovered } from '@qflow/checkers';
import { at, bandwidth, experiment, register, seconds, wipe } from '@qflow/core';
import { consensusNotStarved, flood, queuesBounded, syncsBySnapshot } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

/** 32 KiB of bulk in flight take an eighth of a second, and a block takes four messages one after the other. */
const capBytesPerSecond = 256_000;

export const congestion = experiment({
  name: 'network/congestion',
  question: 'Can nodes still agree over narrow links that are full of bulk data?',
  expectation:
    'Blocks become final at least every two seconds. Queues stay bounded, and a node that lost its disk still recovers.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 60, ratePerSecond: 20, valueBytes: 2_000 }),
  baselineMs: seconds(2),
  harmMs: seconds(15),
  timeline: [
    at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: capBytesPerSecond }), { lastsMs: seconds(14) }),
    at(seconds(2), flood({ nodes: 'all', bytesPerSecond: 1_000_000 }), { lastsMs: seconds(6) }),
    at(seconds(9), wipe({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.5), ifPossible: true }),
  ],
  recovery: { withinMs: seconds(15) },
  checks: [
    ...registerSafety(),
    consensusNotStarved({ withinMs: seconds(2) }),
    queuesBounded({ withinBytes: 1024 * 1024 }),
    syncsBySnapshot(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
