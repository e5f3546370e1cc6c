import { completedOperations } from '@qflow/checkers';
import { experiment, seconds } from '@qflow/core';
import { expiringLocks, type Promising } from '../loads.ts';
import { briefPause } from '../timelines.ts';

function heldTo(target: Promising) {
  const { workload, checks } = expiringLocks(target);
  return { workload, checks: [...checks, completedOperations({ atLeast: 3, phase: 'harm' })] };
}

export const locksExperiment = experiment({
  name: 'distributed/locks',
  question: 'Does a lock exclude a holder that stalls, loses its lease, and then writes on?',
  expectation: 'Fencing tokens only grow, so that the resource can refuse the late holder.',

  cluster: { nodes: 3 },
  ...heldTo({ name: 'any', workloads: [] }),
  ...briefPause,
  recovery: { withinMs: seconds(20) },
  fittedTo: heldTo,
});
