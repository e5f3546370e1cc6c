import { join, relative } from 'node:path';
import { type ChaosTestResults, categoriesOf, mergeResults, namesBehind, printRerun } from '@qflow/core';
import type { Baseline } from '../baseline/read.ts';
import { withKnownUntested } from '../baseline/untested.ts';
import { acceptRules } from '../configuration/accept.ts';
import { nameOf } from '../request/shard.ts';
import type { ExperimentsPart } from './format.ts';
import type { FoundShard } from './read.ts';

/** The result of the whole run, to be written into `out`. The experiments of a missing shard are inconclusive. */
export function mergeExperiments(
  shards: readonly FoundShard<ExperimentsPart>[],
  runId: string,
  out: string,
  baseline?: Baseline,
): ChaosTestResults {
  const { count, run, part } = shards[0]!;
  const [sample] = categoriesOf(part.result).flatMap(({ details }) => details);
  const experiments = part.planned.map((planned, place) => {
    const rerun = sample?.rerun && {
      ...sample.rerun,
      experiments: [...namesBehind(planned.id)],
      repeatsInOneCase: false,
    };
    return {
      ...planned,
      reason: `${nameOf({ index: (place % count) + 1, count })} is missing`,
      replay: rerun ? printRerun(rerun) : '',
      rerun,
    };
  });
  const merged = mergeResults(
    shards.map((shard) => seenFrom(out, shard, baseline)),
    { runId, strict: run.strict, experiments, ...acceptRules(baseline?.entries ?? [], baseline?.coverage) },
  );
  const { audit } = merged.run;
  if (baseline === undefined || audit === undefined) return merged;
  const others = (audit.accept ?? []).filter(
    ({ file, finding }) => file === undefined || !baseline.entries.some((entry) => entry.finding === finding),
  );
  return { ...merged, run: { ...merged.run, audit: { ...audit, accept: [...others, ...baseline.entries] } } };
}

/** Histories and logs stay in the shard's directory. */
function seenFrom(out: string, { part, directory }: FoundShard<ExperimentsPart>, baseline?: Baseline): ExperimentsPart {
  const result = structuredClone(part.result);
  for (const detail of categoriesOf(result).flatMap(({ details }) => details)) {
    Object.assign(detail, withKnownUntested(detail, baseline?.coverage));
    const paths = Object.entries(detail.artefacts);
    detail.artefacts = directory
      ? Object.fromEntries(paths.map(([name, path]) => [name, relative(out, join(directory, path))]))
      : {};
  }
  return { ...part, result };
}
