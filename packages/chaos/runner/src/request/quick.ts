import { quickCaseNames } from '@qflow/calls';
import { type Experiment, type LinkTraffic, needsOf, reachedBy } from '@qflow/core';
import { applicationOf, QUICK_EXPERIMENTS, quickNames } from '@qflow/systems';
import { fitting } from './fitting.ts';
import type { RunRequest } from './request.ts';

/** The request with the first guess of `--quick` among its candidates, or in the order for `--for`. Where none of them can run, the run says why. */
export async function withQuickGuess(request: RunRequest): Promise<RunRequest> {
  if (request.quickCandidates === undefined) {
    const { target, experiments: all, budgetMs } = request;
    return budgetMs === null
      ? request
      : { ...request, experiments: quickSetOf({ target, quickCandidates: all }, undefined, all.length) };
  }
  const { experiments } = await fitting({ ...request, experiments: request.quickCandidates });
  const narrowed = experiments.length === 0 ? request : { ...request, quickCandidates: experiments };
  return { ...narrowed, experiments: quickSetOf(narrowed) };
}

/** The most telling candidates. Those without a rank, such as a file's own, keep their order behind the others. */
function quickSetOf(
  { target, quickCandidates = [] }: Pick<RunRequest, 'target' | 'quickCandidates'>,
  traffic?: readonly LinkTraffic[],
  count = QUICK_EXPERIMENTS,
): readonly Experiment[] {
  const { application, isApplication } = applicationOf(target) ?? {};
  const ofTraffic = quickCandidates.filter(({ cases }) => cases?.rewinds);
  const names = quickCandidates.filter((one) => !ofTraffic.includes(one)).map(({ name }) => name);
  const ranked = application !== undefined && isApplication ? quickNames(application, names, traffic) : [];
  const named = (name: string): Experiment => quickCandidates.find((one) => one.name === name)!;
  const first = [...new Set([...quickCaseNames(target, names), ...ranked, ...names])].slice(0, count);
  const hitsApplication = (name: string): boolean =>
    named(name)
      .timeline.flatMap(({ fault }) => reachedBy(fault.nodes, target.services ?? []))
      .some(({ role, isBackend }) => role === 'server' || isBackend);
  // Races, calls and two stores would leave no place for the application itself.
  const displaced = ranked.slice(0, count).find(hitsApplication);
  return [...ofTraffic, ...[...new Set([...first, ...(displaced === undefined ? [] : [displaced])])].map(named)];
}

/** The quick set after the trial. Without traffic the trial had no control of the links, so their faults are replaced too. */
export function quickSetAfterTrial(
  request: Pick<RunRequest, 'target' | 'quickCandidates'>,
  traffic: readonly LinkTraffic[] | undefined,
): readonly Experiment[] {
  const others = request.quickCandidates?.filter((one) => linkNeedsOf(one).length === 0) ?? [];
  const isReplaced = traffic === undefined && others.length >= QUICK_EXPERIMENTS;
  return quickSetOf(isReplaced ? { ...request, quickCandidates: others } : request, traffic);
}

export const linkNeedsOf = (experiment: Experiment) => needsOf(experiment).filter((need) => need.startsWith('links.'));

/** Whether the traffic of a trial can change the quick set. Shards keep the guess, since all of them must deal the same set. */
export const isRankedByTraffic = ({ target, quickCandidates = [], shard, production }: RunRequest): boolean =>
  quickCandidates.length > QUICK_EXPERIMENTS &&
  (target.services?.length ?? 0) > 1 &&
  applicationOf(target)?.isApplication === true &&
  (shard ?? production) === undefined;
