import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, seconds, wipe } from '@qflow/core';
import { content } from '../loads.ts';

const { workload, checks } = content();

export const ipfsStorageReliability = experiment({
  name: 'distributed/ipfs-storage-reliability',
  question: 'Does content by its hash outlive nodes that die, and disks that are lost?',
  expectation: 'Each client gets the right bytes, or an error. In the end every node gives every block.',
  about: 'peers',

  cluster: { nodes: 7 },
  beyondTolerance: { nodes: 7, why: 'the content has to outlive the death of all nodes' },
  workload,
  baselineMs: seconds(2),
  harmMs: seconds(9),
  timeline: [
    at(seconds(0.3), crash({ nodes: { role: 'any', count: 'tolerance' } }), { lastsMs: seconds(2) }),
    at(seconds(4), wipe({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.5), ifPossible: true }),
    at(seconds(7), crash({ nodes: 'all' }), { lastsMs: seconds(0.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...checks,
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
