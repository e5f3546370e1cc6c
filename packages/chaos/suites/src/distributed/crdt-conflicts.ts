import { completedOperations } from '@qflow/checkers';
import { at, documents, experiment, latency, partition, restart, seconds } from '@qflow/core';
import { documentsMerged } from '../checks/documents-merged.ts';
import { replacedForGood } from '../checks/replaced-for-good.ts';
import { titlesAgree } from '../checks/titles-agree.ts';

const nodes = { role: 'any', count: 1 } as const;

export const crdtConflicts = experiment({
  name: 'distributed/crdt-conflicts',
  question: 'Do all nodes settle on the same value when they change the same entry at once?',
  expectation: 'All nodes show the same value in the end. No acknowledged change is replaced by an older one.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: documents({
    documents: 2,
    ratePerSecond: 50,
    mix: { add: 1, entries: 0.5, rename: 3, title: 1 },
    register: null,
  }),
  baselineMs: seconds(1),
  harmMs: seconds(6.5),
  timeline: [
    at(seconds(0.2), latency({ nodes: 'all', delayMs: 50, jitterMs: 50 }), { lastsMs: seconds(1.5) }),
    at(seconds(2.4), restart({ nodes }), { lastsMs: seconds(0.3) }),
    at(seconds(4), partition({ nodes }), { lastsMs: seconds(2) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [replacedForGood(), documentsMerged(), titlesAgree(), completedOperations({ atLeast: 100, phase: 'harm' })],
});
