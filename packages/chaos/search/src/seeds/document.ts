import type { Program, RunRequest } from '@qflow/runner';
import type { Regression } from './regressions.ts';
import type { Saved } from './saved.ts';
import type { Group, Tally } from './tally.ts';

interface Finished {
  readonly request: RunRequest;
  readonly program: Program;
  readonly tally: Tally;
  readonly saved: ReadonlyMap<Group, Saved>;
  readonly regressions: readonly Regression[];
  readonly exitCode: number;
}

/** `seeds.json`: what all runs of a range came to, as one JSON document. */
export function documentOf({ request, program, tally, saved, regressions, exitCode }: Finished) {
  const { experiments, environment, target, targetName, settings, seeds, draws, shard } = request;
  return {
    schemaVersion: 1,
    program,
    environment: environment.name,
    target: { name: targetName, version: target.version },
    experiments: experiments.map(({ name }) => name),
    seeds,
    ...(request.searchMs === null
      ? {}
      : { ...(request.searchMs < Infinity && { searchMs: request.searchMs }), seed: request.seed }),
    ...(shard && { shard: `${shard.index}/${shard.count}` }),
    drawn: draws,
    settings,
    runs: tally.runs,
    virtualMs: tally.virtualMs,
    fingerprint: tally.fingerprint,
    verdicts: Object.fromEntries(tally.verdicts),
    notPassed: tally.groups().map((group) => {
      const { experiment, verdict, cause, count, first } = group;
      const { outcome, configuration, seed } = first.file;
      return { experiment, verdict, cause, count, firstSeed: seed, outcome, configuration, ...saved.get(group)! };
    }),
    ...(request.against === null ? {} : { regressions }),
    suffered: Object.fromEntries(tally.suffered),
    marks: Object.fromEntries(tally.marks),
    exitCode,
  };
}
