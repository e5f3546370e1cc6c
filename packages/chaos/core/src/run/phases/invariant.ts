import type { Workload } from '../../workloads/workload.ts';
import type { Stage } from '../stage.ts';
import { workloadRunOf } from './application.ts';
import { baseline } from './baseline.ts';

/**
 * Looks at the workload's invariant between the baseline and the first fault. Work under way may break it for a moment, so a
 * violation counts only at rest. After that pause the baseline is measured anew, and the faults meet a system under load.
 */
export async function invariantBeforeFaults(
  stage: Stage,
  invariant: NonNullable<Workload['invariant']>,
): Promise<void> {
  const { recovery } = stage.experiment;
  const run = workloadRunOf(stage);
  stage.enter('invariant', null);
  if (!(await invariant.isBroken(run))) return;
  await stage.load!.stop();
  await invariant.recordAtRest(run, stage.cluster.clock.nowNs() + recovery.withinMs * 1e6);
  await baseline(stage);
}
