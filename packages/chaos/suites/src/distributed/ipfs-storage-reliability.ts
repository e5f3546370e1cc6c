import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, seconds } from '@qflow/core';
import { blocks, blocksTrue, damageBlocks, lie } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

const asManyAsMayFail = { nodes: { role: 'any', count: 'tolerance' } } as const;

export const ipfsStorageReliability = experiment({
  name: 'distributed/ipfs-storage-reliability',
  question: 'Does content by its identifier outlive disks that lose or swap it, and nodes that die or lie?',
  expectation:
    'Each client gets the right bytes, or the error that no holder can be reached. In the end every node gives every block.',
  about: 'peers',

  cluster: { nodes: 7 },
  beyondTolerance: {
    nodes: 3,
    why: 'what clients hear while all three holders of a block are gone is part of the question',
  },
  workload: blocks({
    blocks: 24,
    blockBytes: 16_384,
    ratePerSecond: 15,
    register: { keys: 2, ratePerSecond: 10, timeoutMs: 4_000 },
  }),
  baselineMs: seconds(2),
  harmMs: seconds(9.5),
  timeline: [
    at(seconds(0.2), damageBlocks(asManyAsMayFail), { lastsMs: seconds(0.3) }),
    at(seconds(2.7), lie({ nodes: { role: 'any', count: 1 }, tamper: 0.3 }), { lastsMs: seconds(1.2) }),
    // Longer than nodes wait for a holder to come back.
    at(seconds(4.3), crash(asManyAsMayFail), { lastsMs: seconds(2) }),
    at(seconds(8), crash({ nodes: { role: 'any', count: 3 } }), { lastsMs: seconds(1) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    blocksTrue(),
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['blocks-true'],
});
