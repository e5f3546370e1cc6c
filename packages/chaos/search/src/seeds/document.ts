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
  const { experiments, targetName, settings, seeds, draws, shard } = request;
  const own = {
    program,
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
    notPassed: [...saved].map(([group, kept]) => {
      const { experiment, verdict, cause, count, first } = group;
      const { outcome, configuration, seed } = first.file;
      return { experiment, verdict, cause, count, firstSeed: seed, outcome, configuration, ...kept };
    }),
    ...(request.against === null ? {} : { regressions }),
    suffered: Object.fromEntries(tally.suffered),
    marks: Object.fromEntries(tally.marks),
  };
  return tally.document(request, targetName, own, exitCode);
}
