/**
 * Decides how often a run repeats the timeline of an experiment.
 *
 * An experiment is written for the default `failureRate` of 0.1. A timeline has three faults in 14 s. At 0.3 it runs three times, which
 * gives nine faults in 42 s. With a `duration` of 60 s its rounds fill 60 s at the default rate, 180 s at 0.3, and 30 of the 60 s at 0.05.
 */
import { sumBy } from 'es-toolkit/math';
import { type ChaosTestConfig, DEFAULT_FAILURE_RATE } from '../settings/settings.ts';
import type { Experiment } from './experiment.ts';

type Settings = Pick<ChaosTestConfig, 'duration' | 'failureRate'>;

export interface Rounds {
  /** So many rounds take place, however long they take. */
  readonly least: number;
  /** Further rounds begin as long as they fit into this time. */
  readonly fillMs: number;
  /** The planned length of the fault phase. */
  readonly windowMs: number;
}

/** Whether `duration` is long enough to repeat the timeline. Stretched that far, outages would outlast the stop conditions. */
export function fillsDuration({ harmMs, configuration }: Experiment, { duration = 0 }: Settings): boolean {
  if (configuration !== undefined) return configuration.hasRounds === true && duration > harmMs;
  return duration >= 2 * harmMs;
}

export const hasRounds = (experiment: Experiment, settings: Settings): boolean =>
  fillsDuration(experiment, settings) || roundsOf(experiment, settings).least > 1;

export function roundsOf(experiment: Experiment, settings: Settings): Rounds {
  const usualMs = settings.duration ?? experiment.harmMs;
  const factor = factorOf(experiment, settings);
  if (fillsDuration(experiment, settings)) {
    const least = experiment.injectsOnce === true ? 1 : Math.max(1, Math.round(2 * factor));
    const fillMs = experiment.injectsOnce === true ? 0 : usualMs * factor;
    return { least, fillMs, windowMs: Math.max(usualMs, fillMs) };
  }
  const least = Math.max(1, Math.round(factor));
  return { least, fillMs: 0, windowMs: least * usualMs };
}

/** The number of faults in one round that `failureRate` leads one to expect. */
export const faultsPerRound = ({ timeline }: Experiment, failureRate: number): number =>
  failureRate === 0 ? 0 : sumBy(timeline, ({ repeats }) => 1 + failureRate * (repeats?.times ?? 0));

/** The rounds in proportion to those at the default rate. The `repeats` within a round grow with the rate too, and count towards it. */
function factorOf(experiment: Experiment, { failureRate }: Settings): number {
  const { injectsOnce, configuration, timeline } = experiment;
  // A configuration states its faults one by one.
  const isFixed = injectsOnce === true || (configuration !== undefined && configuration.hasRounds !== true);
  if (isFixed || failureRate === 0 || timeline.length === 0) return 1;
  const ofRepeats = faultsPerRound(experiment, failureRate) / faultsPerRound(experiment, DEFAULT_FAILURE_RATE);
  return failureRate / DEFAULT_FAILURE_RATE / ofRepeats;
}
