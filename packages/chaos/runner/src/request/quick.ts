import type { Experiment, LinkTraffic } from '@qflow/core';
import { applicationOf, QUICK_EXPERIMENTS, quickNames } from '@qflow/systems';
import { fitting } from './fitting.ts';
import type { RunRequest } from './request.ts';

/** The request with the first guess of `--quick` among its candidates. Where none of them can run, the run says why. */
export async function withQuickGuess(request: RunRequest): Promise<RunRequest> {
  if (request.quickCandidates === undefined) return request;
  const { experiments } = await fitting({ ...request, experiments: request.quickCandidates });
  const narrowed = experiments.length === 0 ? request : { ...request, quickCandidates: experiments };
  return { ...narrowed, experiments: quickSetOf(narrowed) };
}

/** The most telling candidates. Those without a rank, such as a file's own, keep their order behind the others. */
export function quickSetOf(
  { target, quickCandidates = [] }: Pick<RunRequest, 'target' | 'quickCandidates'>,
  traffic?: readonly LinkTraffic[],
): readonly Experiment[] {
  const { application, isApplication } = applicationOf(target) ?? {};
  const names = quickCandidates.map(({ name }) => name);
  const ranked = application !== undefined && isApplication ? quickNames(application, names, traffic) : [];
  return [...new Set([...ranked, ...names])]
    .slice(0, QUICK_EXPERIMENTS)
    .map((name) => quickCandidates[names.indexOf(name)]!);
}

/** Whether the traffic of a trial can change the quick set. Shards keep the guess, since all of them must deal the same set. */
export const isRankedByTraffic = ({ target, quickCandidates = [], shard, production }: RunRequest): boolean =>
  quickCandidates.length > QUICK_EXPERIMENTS &&
  (target.services?.length ?? 0) > 1 &&
  applicationOf(target)?.isApplication === true &&
  (shard ?? production) === undefined;
