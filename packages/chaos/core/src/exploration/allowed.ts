import type { Experiment } from '../experiment/experiment.ts';
import { greatestHarm, scheduleOf } from '../experiment/schedule.ts';
import { limitOf } from '../safety/gate.ts';
import type { DrawRequest } from './request.ts';

/** Whether the gate will let all of it through, whichever repetitions are used. */
export function harmsNoMoreThanAllowed(
  experiment: Experiment,
  { target, settings }: Pick<DrawRequest, 'target' | 'settings'>,
): boolean {
  const { nodes } = experiment.cluster;
  const tolerance = target.tolerance(nodes);
  const worst = scheduleOf(experiment, { ...settings, failureRate: 1 }, { unit: () => 0 });
  const limit = limitOf({ nodes, tolerance, experiment, ceiling: settings.blastRadius });
  return greatestHarm(worst, tolerance, nodes) <= limit;
}
