import { type Changes, type Selection, trafficExperiment } from '@qflow/calls';
import { type Experiment, isInScope, Misuse, type SafetyRules, suiteOf, type Target } from '@qflow/core';
import { applicationOf } from '@qflow/systems';
import type { RunFlags } from '../terminal/run-flags.ts';
import type { Exploration } from './exploration.ts';
import type { ShardNumber } from './shard.ts';

interface Run extends Pick<Exploration, 'jobs' | 'budgetMs'> {
  readonly target: Target;
  readonly shard?: ShardNumber | undefined;
  readonly rules: SafetyRules;
  readonly changes?: Changes | undefined;
}

/** The paths that the flags choose, for a whole shard. */
export const selectionOf = (
  flags: RunFlags,
  { shard, jobs, changes }: Pick<Run, 'shard' | 'jobs' | 'changes'>,
): Omit<Selection, 'suites'> => ({
  patterns: flags.endpoint,
  tests: flags.test,
  runsAllTests: flags.allTests,
  changes,
  jobs: jobs ?? undefined,
  ...(shard && { part: { index: shard.index - 1, count: shard.count } }),
});

/**
 * Joins `races/traffic` and `calls/traffic`, so that they record once, and divides their endpoints among the shards and jobs.
 * @throws Misuse
 */
export function withSelectedEndpoints(
  experiments: readonly Experiment[],
  flags: RunFlags,
  { target, shard, jobs, budgetMs, rules, changes }: Run,
): readonly Experiment[] {
  const chosen = experiments.filter(({ cases }) => cases?.rewinds);
  if (flags.test !== undefined && applicationOf(target)?.application.hosting.tests === undefined)
    throw new Misuse('--test', '--test selects among the project\'s own tests; it needs "tests" in the file');
  if (chosen.length === 0) {
    if (flags.endpoint === undefined) return experiments;
    throw new Misuse(
      '--endpoint',
      '--endpoint selects among recorded requests; it needs "traffic" in the file, and the suite races or calls',
    );
  }
  const isOnlyTraffic = flags.endpoint !== undefined && !flags.lastFailed;
  const others = isOnlyTraffic ? [] : experiments.filter((one) => !chosen.includes(one));
  // The workers of tests share one plan, so they need no parts.
  const partsOfShard = applicationOf(target)!.application.hosting.tests ? 1 : (jobs ?? 1);
  const count = flags.case === undefined ? (shard?.count ?? 1) * partsOfShard : 1;
  const groups = flags.case === undefined && areAcceptedApart(chosen, rules) ? chosen.map((one) => [one]) : [chosen];
  const shareMs = budgetMs === null ? undefined : budgetMs / groups.length / (others.length === 0 ? 1 : 2);
  // Shards take experiments in turn, so each gets as many parts as it has jobs.
  const parts = groups.flatMap((group, place) =>
    Array.from({ length: count }, (_, index) =>
      trafficExperiment(applicationOf(target)!.application, {
        suites: (['races', 'calls'] as const).filter((suite) => group.map(suiteOf).includes(suite)),
        ...selectionOf(flags, { shard, jobs, changes }),
        part: { index, count },
        isQuick: flags.quick === true,
        endsAtMs: shareMs && performance.now() + (place + 1) * shareMs,
      }),
    ),
  );
  return [...parts, ...others];
}

/** In one result, an entry for a check of one suite would also hide the failures of the other. */
const areAcceptedApart = (experiments: readonly Experiment[], { accept = [] }: SafetyRules): boolean =>
  accept.some(({ check, finding, in: scope = [] }) => {
    const outside = experiments.filter(({ name }) => !isInScope(name, scope));
    return finding === undefined && outside.length === 1 && outside[0]!.checks.some(({ name }) => name === check);
  });
