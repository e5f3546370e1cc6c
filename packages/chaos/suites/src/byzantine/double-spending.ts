import { agreement, bank, completedOperations, consistentVotes, recovered } from '@qflow/checkers';
import { at, experiment, partition, seconds, spending } from '@qflow/core';
import { spentOnce } from '../checks/spent-once.ts';

const purses = 56;
const attempts = 4;
const opening = 100;

export const doubleSpending = experiment({
  name: 'byzantine/double-spending',
  question: 'Can a client spend the same money twice through several nodes at once?',
  expectation:
    'At most one of the transfers succeeds, also while nodes cannot reach each other. No money appears or disappears.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: spending({ purses, attempts, opening, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(4.5),
  timeline: [
    at(seconds(0.3), partition({ nodes: { role: 'any', count: 1 }, shape: 'aside' }), { lastsMs: seconds(1.2) }),
    at(seconds(3), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(1.2) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    spentOnce(),
    bank({ total: (purses + attempts) * opening }),
    agreement(),
    consistentVotes(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 40, phase: 'harm' }),
  ],
});
