import { trafficExperiment } from '@qflow/calls';
import { type Experiment, Misuse, suiteOf } from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import { knowsUntested } from '../baseline/untested.ts';
import type { RunFlags } from '../terminal/run-flags.ts';
import type { RunRequest } from './request.ts';

/**
 * Joins `races/traffic` and `calls/traffic`, so that they record once, and divides their endpoints among the shards and jobs.
 * @throws Misuse
 */
export function withSelectedEndpoints(
  experiments: readonly Experiment[],
  flags: RunFlags,
  { target, shard, jobs, budgetMs, baseline }: Pick<RunRequest, 'target' | 'shard' | 'jobs' | 'budgetMs' | 'baseline'>,
): readonly Experiment[] {
  const chosen = experiments.filter(({ cases }) => cases?.rewinds);
  if (chosen.length === 0) {
    if (flags.endpoint === undefined) return experiments;
    throw new Misuse(
      '--endpoint',
      '--endpoint selects among recorded requests; it needs "traffic" in the file, and the suite races or calls',
    );
  }
  const isOnlyTraffic = flags.endpoint !== undefined && !flags.lastFailed;
  const others = isOnlyTraffic ? [] : experiments.filter((one) => !chosen.includes(one));
  const count = flags.case === undefined ? (shard?.count ?? 1) * (jobs ?? 1) : 1;
  const choice = {
    suites: (['races', 'calls'] as const).filter((suite) => chosen.map(suiteOf).includes(suite)),
    patterns: flags.endpoint,
    isQuick: flags.quick === true,
    endsAtMs: budgetMs === null ? undefined : performance.now() + budgetMs / (others.length === 0 ? 1 : 2),
    isKnown: (endpoint: string) => knowsUntested(baseline, endpoint),
  };
  // Shards take experiments in turn, so each gets as many parts as it has jobs.
  const parts = Array.from({ length: count }, (_, index) =>
    trafficExperiment(applicationOf(target)!.application, { ...choice, part: { index, count } }),
  );
  return [...parts, ...others];
}
