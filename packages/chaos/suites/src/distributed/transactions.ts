import { completedOperations } from '@qflow/checkers';
import { experiment, seconds } from '@qflow/core';
import { lists, type Promising } from '../loads.ts';
import { failovers } from '../timelines.ts';

function heldTo(target: Promising) {
  const { workload, checks } = lists(target);
  return { workload, checks: [...checks, completedOperations({ atLeast: 3, phase: 'harm' })] };
}

export const transactionsExperiment = experiment({
  name: 'distributed/transactions',
  question: 'Do transactions over several keys stay whole while nodes and links fail?',
  expectation: 'They keep the promised isolation level. No commit is lost, and none takes effect in part.',

  cluster: { nodes: 3 },
  ...heldTo({ name: 'any', workloads: [] }),
  ...failovers,
  recovery: { withinMs: seconds(20) },
  fittedTo: heldTo,
});
