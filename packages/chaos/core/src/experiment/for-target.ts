import type { Target } from '../cluster/target.ts';
import { toleranceOf } from '../cluster/tolerance.ts';
import { sizeOf } from './define.ts';
import type { Experiment } from './experiment.ts';

/** The experiment with the target's additions, and with the parts that it fits to the target. */
export function forTarget(target: Target, written: Experiment): Experiment {
  const extended = target.extend?.(written) ?? written;
  const { fittedTo, ...experiment } = extended;
  if (fittedTo === undefined) return extended;
  const nodes = sizeOf(target, experiment.cluster.nodes);
  const { name, workloads, promises, ratePerSecond, logLines, toleratesByzantine, hasChain } = target;
  const tolerance = toleranceOf(target, nodes) ?? 0;
  const terms = { promises, ratePerSecond, logLines, toleratesByzantine };
  return { ...experiment, ...fittedTo({ name, workloads, ...terms, ...(hasChain && { hasChain }), nodes, tolerance }) };
}
