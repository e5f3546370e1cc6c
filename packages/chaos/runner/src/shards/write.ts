import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { thisProgram } from '../request/build.ts';
import type { RunRequest } from '../request/request.ts';
import { shardFile } from '../results/earlier-run.ts';
import type { RunDirectory } from '../results/run-directory.ts';
import type { Io } from '../terminal/io.ts';
import type { ExperimentsPart, SeedsPart, ShardFile } from './format.ts';
import { toLogLines } from './log-lines.ts';

type Outcome = Omit<ExperimentsPart, 'planned'> | Omit<SeedsPart, 'files'>;

/** Writes `shard.json`, if the run is a shard. The request holds the experiments of all shards. @throws Unwritten */
export function writeShard(request: RunRequest, outcome: Outcome, directory: RunDirectory, io: Io): void {
  const { shard, experiments, target, seeds, searchMs, draws, settings, rules, strict, mask } = request;
  if (shard === undefined) return;
  const run = {
    program: thisProgram(),
    environment: request.environment.name,
    target: { name: target.name, version: target.version, digest: target.digest },
    seed: seeds ?? request.seed,
    experiments: experiments.map(({ name }) => name),
    configuration: shard.filesDigest,
    flags: { searchMs, draws, against: request.against !== null, endOnFailure: request.endsOnFailure },
    settings,
    safety: rules,
    strict,
  };
  const planned = experiments.map(({ name, question, expectation, cluster }) => {
    return { id: name, question, expectation, clusterSize: cluster.nodes };
  });
  const part =
    outcome.kind === 'seeds' ? { ...outcome, files: journalsOf(outcome.document, directory) } : { ...outcome, planned };
  const file: ShardFile = { schemaVersion: 1, index: shard.index, count: shard.count, run: mask.data(run), part };
  const content = `${JSON.stringify(file)}\n`;
  if (shard.isPrinted) for (const line of toLogLines(content)) io.out(line);
  directory.write({ name: shardFile, content });
}

function journalsOf({ notPassed }: SeedsPart['document'], { path }: RunDirectory): SeedsPart['files'] {
  const names = notPassed.flatMap(({ file, shrunk }) => [file ?? [], shrunk?.file ?? []].flat());
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(path, name), 'utf8')]));
}
