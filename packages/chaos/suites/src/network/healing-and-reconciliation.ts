import { agreement, completedOperations, convergence, linearizable, noLostWrites, recovered } from '@qflow/checkers';
import { at, experiment, partition, seconds } from '@qflow/core';
import { documents, documentsMerged, ledgerNeedsQuorum, servesDocumentsApart } from '@qflow/plugin';

export const healingAndReconciliation = experiment({
  name: 'network/healing-and-reconciliation',
  question: 'After a long partition, does the cluster have every change that either side acknowledged?',
  expectation:
    'Both sides accept changes to documents, and every node has them all within ten seconds after the heal. Only the side with a quorum changes the ledger.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: documents({ documents: 3, ratePerSecond: 30, register: { keys: 2, ratePerSecond: 10 } }),
  baselineMs: seconds(1.5),
  harmMs: seconds(15),
  timeline: [
    at(seconds(0.5), partition({ nodes: { role: 'any', count: 2 }, shape: 'aside' }), { lastsMs: seconds(8) }),
    at(seconds(10.5), partition({ nodes: { role: 'leader', count: 2 }, shape: 'aside' }), { lastsMs: seconds(4) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    documentsMerged(),
    convergence(),
    servesDocumentsApart({ atLeast: 4 }),
    ledgerNeedsQuorum(),
    // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
    linearizable({ budget: { steps: 10e6 } }),
    agreement(),
    noLostWrites(),
    recovered({ withinMs: seconds(10), after: ['healed'] }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
