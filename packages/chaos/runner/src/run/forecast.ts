import { type Experiment, policyOf, reachedBy, roundsOf } from '@qflow/core';
import type { RunRequest } from '../request/request.ts';
import { areAlike, isKeptAfter, mayShare, useBy, useByTrial } from '../reuse/pool.ts';
import type { Trial } from './trial.ts';

/** The first requests, the final reads and the checks. */
const AROUND_MS = 1_000;
/** Of a system without a trial. */
const DEPLOY_MS = 2_000;
/** The number of cases is known only once the experiment has traced its request. */
const CASES_MS = { quick: 10_000, usual: 30_000 };
/** With `--quick`, an experiment begins no case after this time. */
export const QUICK_CASES_MS = 20_000;

type Request = Pick<RunRequest, 'target' | 'environment' | 'settings' | 'jobs'>;
type Times = Pick<Trial, 'readyAfterMs' | 'startsMs'> | undefined;

/** The time of an experiment that passes, by its timeline and by the starts that the trial has measured. */
function expectedMs(
  experiment: Experiment,
  previous: Experiment | undefined,
  request: Request,
  trial: Times,
  isLeast = false,
): number {
  const { baselineMs, timeline, cases } = experiment;
  const { readyAfterMs = DEPLOY_MS, startsMs = {} } = trial ?? {};
  const earlier = previous === undefined ? useByTrial(experiment, request) : useBy(previous);
  const isKept =
    (previous === undefined || isKeptAfter(previous, request)) && areAlike(earlier, useBy(experiment), request);
  const savedMs = isKeptAfter(experiment, request) ? (startsMs.before ?? 0) : 0;
  const deployMs = isKept && mayShare(experiment, request) ? 0 : readyAfterMs - savedMs;
  if (cases !== undefined) return deployMs + CASES_MS[isLeast || cases.selection === 'quick' ? 'quick' : 'usual'];

  const restartsMs = timeline
    .filter(({ fault }) => fault.needs.includes('processes.restart'))
    .map(({ fault }) => reachedBy(fault.nodes, request.target.services ?? []))
    .reduce((sum, services) => sum + Math.max(0, ...services.map(({ name }) => startsMs[name] ?? 0)), 0);
  const { least: rounds, windowMs: faultsMs } = roundsOf(experiment, request.settings);
  const steadyMs = trial === undefined ? 0 : Math.min(policyOf(experiment).steadyMs, faultsMs);
  return deployMs + rounds * (baselineMs + restartsMs) + faultsMs + steadyMs + AROUND_MS;
}

export function forecastMs(experiments: readonly Experiment[], request: Request, trial: Times): number {
  const lanes = Array.from({ length: request.jobs ?? 1 }, () => 0);
  for (const [place, one] of experiments.entries())
    lanes[lanes.indexOf(Math.min(...lanes))]! += expectedMs(one, experiments[place - 1], request, trial);
  return Math.max(...lanes);
}

/** Admits the first experiment, and each further one that is expected to end within the time that is left. */
export function budgetOf(leftMs: () => number, request: Request, trial: Times) {
  const leftOut: string[] = [];
  let previous: Experiment | undefined;
  function admits(experiment: Experiment): boolean {
    // Traffic keeps to the time by itself.
    const fits =
      previous === undefined ||
      experiment.cases?.rewinds ||
      expectedMs(experiment, previous, request, trial, true) <= leftMs();
    if (fits) previous = experiment;
    else leftOut.push(experiment.name);
    return fits;
  }
  /** The time for the cases of an experiment that has been deployed: all that the later ones do not need, and at least an even share. */
  function casesMs({ cases }: Experiment, later: readonly Experiment[]): number | undefined {
    const rounds = 1 + Math.floor(later.length / (request.jobs ?? 1));
    const shareMs = Math.max(leftMs() - forecastMs(later, request, trial), leftMs() / rounds, CASES_MS.quick);
    const ms = Math.min(shareMs, leftMs(), cases?.selection === 'quick' ? QUICK_CASES_MS : Infinity);
    return Number.isFinite(ms) && !cases?.rewinds ? ms : undefined;
  }
  return { admits, casesMs, leftOut };
}
