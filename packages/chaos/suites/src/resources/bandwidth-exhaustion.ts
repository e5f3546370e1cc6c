import { completedOperations, recovered } from '@qflow/checkers';
import { at, bandwidth, experiment, seconds, wipe } from '@qflow/core';
import { blocks, blocksTrue, consensusNotStarved, queuesBounded } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

/** A block of content takes more than a second. */
const capBytesPerSecond = 400_000;

export const bandwidthExhaustion = experiment({
  name: 'resources/bandwidth-exhaustion',
  question: 'Can nodes still agree while they copy the blocks of a lost disk over narrow links?',
  expectation:
    'Blocks of the ledger become final at least every two seconds. Queues stay bounded, and all copies come back.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: blocks({
    blocks: 30,
    blockBytes: 512 * 1024,
    ratePerSecond: 10,
    register: { keys: 2, ratePerSecond: 15, timeoutMs: 4_000 },
  }),
  baselineMs: seconds(4),
  harmMs: seconds(9),
  timeline: [
    at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: capBytesPerSecond }), { lastsMs: seconds(8.5) }),
    // Away for so long that the others copy its blocks among themselves: those are the links that a quorum needs.
    at(seconds(0.8), wipe({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(3.5) }),
  ],
  recovery: { withinMs: seconds(20) },
  checks: [
    consensusNotStarved({ withinMs: seconds(2), under: 'narrow links' }),
    queuesBounded({ withinBytes: 1024 * 1024 }),
    blocksTrue(),
    ...registerSafety(),
    recovered({ withinMs: seconds(10), after: ['healed'] }),
    completedOperations({ atLeast: 10, phase: 'harm' }),
  ],
  answeredBy: ['consensus-not-starved', 'blocks-true'],
});
