import { agreement, bank, completedOperations, consistentVotes, listAppend, recovered } from '@qflow/checkers';
import { at, crash, experiment, partition, pause, seconds, transactions } from '@qflow/core';
import { allOrNothing } from '../checks/all-or-nothing.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const accounts = 4;
const opening = 100;

export const transactionsExperiment = experiment({
  name: 'distributed/transactions',
  question: 'Do transactions over several keys stay whole while nodes and links fail?',
  expectation:
    'All results fit one order in time. No transaction takes effect in part, and no money appears or disappears.',

  cluster: { nodes: 4 },
  workload: transactions({ lists: 3, accounts, opening, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(5.2),
  timeline: [
    at(seconds(0.3), crash(anyNode), { lastsMs: seconds(0.6) }),
    at(seconds(1.8), pause(anyNode), { lastsMs: seconds(0.6) }),
    at(seconds(3.3), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    // Bounded, so that a search ends in a verdict: undecided, if no other check decides.
    listAppend({ level: 'strict-serializable', budget: { steps: 10e6 } }),
    bank({ total: accounts * opening }),
    allOrNothing(),
    agreement(),
    consistentVotes(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
