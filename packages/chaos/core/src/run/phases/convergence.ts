import { eventuallyConsistent, FINAL_READS, noLostElements, noLostWrites } from '@qflow/checkers';
import type { Stage } from '../stage.ts';
import { readAll } from './final-reads.ts';

/** Rehearses the final reads. Says why they would fail now, or null: an eventually consistent system gets its time first. */
export async function notConverged(stage: Stage): Promise<string | null> {
  const { history, cluster, experiment } = stage;
  const index = history.soFar().events.length;
  const phase = { type: 'phase', phase: FINAL_READS, index, time: cluster.clock.nowNs() } as const;
  await readAll(stage, experiment.workload.finalReads());

  const events = history.soFar().events.toSpliced(index, 0, phase);
  for (const checker of [noLostWrites(), noLostElements(), eventuallyConsistent()]) {
    const found = checker.check({ events });
    if (found.verdict === 'fail') return `the nodes have not converged: ${found.reason}`;
  }
  return null;
}
