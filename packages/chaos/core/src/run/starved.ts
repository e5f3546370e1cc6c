/**
 * Plans the repeats of an experiment that a starved host has left without a verdict.
 *
 * An experiment with 50 requests a second runs again with 25. If the host starves that attempt too, the user may have it run in
 * simulation, whose virtual time does not depend on the host. The first attempt that is not starved gives the verdict, whichever that is.
 */
import type { Environment } from '../cluster/environment.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { rateOf } from '../experiment/terms.ts';
import { withHalfTheLoad } from './overload.ts';
import type { RunPlace } from './place.ts';
import { ChaosTestRunner, type RunnerOptions } from './runner.ts';
import { type ExperimentOutcome, noSamples } from './verdict/experiment-outcome.ts';

export interface StarvedRepeats {
  /** Absent unless the user has asked for that fallback. */
  readonly simulation?: { readonly environment: Environment; readonly place: RunPlace } | undefined;
}

type Options = RunnerOptions & { readonly place: RunPlace; readonly whenStarved?: StarvedRepeats | undefined };

export interface Repeat {
  /** Its folder within that of the experiment. */
  readonly name: 'lower-rate' | 'simulation';
  readonly changes: Partial<Pick<Options, 'target' | 'environment' | 'place'>> & { readonly deployments?: undefined };
}

/** An accepted failure, a warning and a leftover decide no verdict here, but another attempt would hide them. */
export const isOnlyStarved = ({ isHostStarved, accepted, warnings, residue }: ExperimentOutcome['detail']): boolean =>
  isHostStarved === true && accepted === undefined && warnings === undefined && residue.length === 0;

/** The repeats in their order. A live system gets no fault twice, and cases have no load to lower. */
export async function repeatsOf(experiment: Experiment, options: Options): Promise<readonly Repeat[]> {
  const { whenStarved, target, production } = options;
  const isLive = production !== undefined || target.attached !== undefined;
  if (whenStarved === undefined || isLive || experiment.cases !== undefined) return [];

  const repeats: Repeat[] = [];
  const lighter = withHalfTheLoad(target);
  if (rateOf(experiment.workload, lighter) < rateOf(experiment.workload, target))
    repeats.push({ name: 'lower-rate', changes: { target: lighter } });

  if (whenStarved.simulation === undefined) return repeats;
  // With its own rate, the attempt is the run that `--env simulation` gives for this seed.
  const changes = { ...whenStarved.simulation, target: { ...target, loadShare: undefined }, deployments: undefined };
  const obstacle = await new ChaosTestRunner({ ...options, ...changes }).obstacle(experiment);
  return obstacle === null ? [...repeats, { name: 'simulation', changes }] : repeats;
}

/** Reports pool and compare the metrics of a run as those of its environment, so virtual time must not enter them. */
export const withoutMetrics = (simulated: ExperimentOutcome): ExperimentOutcome => ({
  ...simulated,
  detail: { ...simulated.detail, metrics: {} },
  samples: noSamples,
});
