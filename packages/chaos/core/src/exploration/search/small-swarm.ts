import type { RunConfiguration } from '../../experiment/configuration.ts';
import type { DrawRequest } from '../request.ts';
import { drawDiskErrors } from '../swarm/draw-course.ts';

// Most failures need few nodes and few steps (Yuan et al., "Simple Testing Can Prevent Most Critical Failures", 2014). Many show only
// where the harm ends, and short swarm runs come to more ends for the same events.

/** Of the experiment's own time of harm. */
const SHARE = { least: 0.3, most: 0.6 } as const;
/** Operations that fall due in the baseline. A steady state needs ten, and with twelve some runs came to nine. */
const BASELINE_OPERATIONS = 16;
/** The share of swarm runs with sound disks that get failing ones. */
const MORE_FLAKY = 0.4;

/** Asks for short swarm runs, among as many nodes as the experiment itself has. */
export function scaledDown(request: DrawRequest): DrawRequest {
  const { experiment, random } = request;
  const share = SHARE.least + (SHARE.most - SHARE.least) * random.stream('share of time').unit();
  const leastBaselineMs = Math.ceil((1_000 * BASELINE_OPERATIONS) / experiment.workload.ratePerSecond);
  return {
    ...request,
    experiment: {
      ...experiment,
      cluster: { ...experiment.cluster, isFixed: true },
      baselineMs: Math.min(experiment.baselineMs, leastBaselineMs),
      harmMs: Math.ceil(experiment.harmMs * share),
    },
  };
}

/** Makes a swarm run harder and no longer: nobody asks after the harm, and disks fail more often until then. */
export function harsher(configuration: RunConfiguration, request: DrawRequest): RunConfiguration {
  const random = request.random.stream('harsher');
  const { conditions, baselineMs, harmMs } = configuration;
  const quiet = { ...configuration, endsQuietly: true } as const;
  // Conditions that the experiment names are its author's to choose.
  if (conditions === null || request.experiment.cluster.conditions !== undefined) return quiet;
  if (conditions.limits.diskErrors === undefined && random.unit() >= MORE_FLAKY) return quiet;
  const diskErrors = { ...drawDiskErrors(random), untilMs: baselineMs + harmMs };
  return { ...quiet, conditions: { ...conditions, limits: { ...conditions.limits, diskErrors } } };
}
