import { completedOperations, noLostElements } from '@qflow/checkers';
import { at, experiment, partition, seconds, set } from '@qflow/core';
import { servesDocumentsApart } from '../checks/serves-documents-apart.ts';
import { loadInPlaceOf } from '../loads.ts';

const enough = completedOperations({ atLeast: 50, phase: 'harm' });

export const healingAndReconciliation = experiment({
  name: 'network/healing-and-reconciliation',
  question: 'After a long partition, does the cluster have every change that either side acknowledged?',
  expectation: 'Every node catches up, and returns every acknowledged write.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: set({ ratePerSecond: 30 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(11),
  timeline: [
    at(seconds(0.5), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(10), awaitsFailover: true }),
  ],
  recovery: { withinMs: seconds(20) },
  checks: [noLostElements(), enough],

  fittedTo(target) {
    const load = loadInPlaceOf('set', target);
    if (load === undefined) return {};
    const onBothSides = load.workload.name === 'documents' ? [servesDocumentsApart({ atLeast: 4 })] : [];
    return { ...load, checks: [...load.checks, ...onBothSides, enough] };
  },
});
