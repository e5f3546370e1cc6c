import type { Checker } from '@qflow/checkers';
import type { Target } from '../cluster/target.ts';
import type { Fault } from '../faults/fault.ts';
import type { Experiment } from './experiment.ts';
import { Obstacle } from './obstacle.ts';

/** The fault that takes the place of one whose needs the target does not offer. */
export const fallbackOn = ({ offers }: Pick<Target, 'offers'>, { needs, fallback }: Fault): Fault | undefined =>
  offers === undefined || needs.every((need) => offers.includes(need)) ? undefined : fallback;

/**
 * Replaces each fault that the target cannot suffer by its fallback, where it has one. An optional fault is left out instead, since a
 * fallback changes the whole experiment: it wipes a node that need not survive that, puts the data on the FUSE disk, or suspends
 * the checks of liveness.
 */
export function withFallbacks(experiment: Experiment, target: Pick<Target, 'offers'>): Experiment {
  if (target.offers === undefined) return experiment;
  const timeline = experiment.timeline.map((entry) => {
    const fallback = entry.ifPossible === true ? undefined : fallbackOn(target, entry.fault);
    return fallback === undefined ? entry : { ...entry, fault: fallback };
  });
  return { ...experiment, timeline };
}

/** After a fault that suspends liveness only safety is judged. A node may even exit, as some do on a wrong clock. */
export function withinSafety(experiment: Experiment): Experiment | Obstacle {
  const fault = experiment.timeline.find((entry) => entry.fault.traits?.includes('suspends-liveness'))?.fault;
  if (fault === undefined) return experiment;
  const why = `only safety is judged under ${fault.name}`;
  const isLiveness = ({ timing, category }: Checker): boolean => timing === true || category === 'liveness';
  const checks = experiment.checks.filter((check) => !isLiveness(check));
  if (checks.length === 0) return new Obstacle('other', `It has no check of safety, and ${why}.`);
  const leftOut = experiment.checks.filter(isLiveness).map(({ name }) => ({ what: name, why }));
  return {
    ...experiment,
    checks,
    leftOut: [...(experiment.leftOut ?? []), ...leftOut],
    allowsExits: true,
    safetyOnly: why,
  };
}
