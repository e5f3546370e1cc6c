import type { Experiment, Target } from '@qflow/core';
import { counterparts } from './counterparts.ts';
import { cpuExhaustion } from './cpu-exhaustion.ts';
import { guaranteeExperiments } from './guarantees.ts';

/** The largest cluster that an experiment can be written for. */
const MOST_NODES = 64;

/**
 * The built-in experiments for a system other than Qflow. One that rests on Qflow's events or workloads gives way to its
 * portable version.
 */
export function portableExperiments(target: Target, registered: readonly Experiment[]): readonly Experiment[] {
  const guarantees = guaranteeExperiments(target);
  const runsSteps = target.offers?.includes('resources.processor') !== false;
  const isBlind = ({ checks }: Experiment): boolean =>
    checks.some(({ reads = [] }) => reads.some((event) => target.reports?.includes(event) === false));

  const portable = (written: Experiment): Experiment => {
    if (written.name === cpuExhaustion.name && !runsSteps) return cpuExhaustion;
    if (!isBlind(written)) return written;
    return (
      guarantees.find(({ name, onlyIfNamed }) => name === written.name && onlyIfNamed !== true) ??
      counterpartOf(written, target)
    );
  };
  return [
    ...registered.map(portable),
    ...guarantees.filter(({ name }) => !registered.some((one) => one.name === name)),
  ];
}

function counterpartOf(written: Experiment, target: Target): Experiment {
  const nodes = target.attached?.nodes ?? target.size ?? written.cluster.nodes;
  const isReplicated = target.services === undefined && nodes <= MOST_NODES && target.tolerance(nodes) > 0;
  const changes = isReplicated ? counterparts[written.name]?.(target, nodes) : null;
  return changes ? { ...written, cluster: { nodes }, recovery: { withinMs: 20_000 }, ...changes } : written;
}
