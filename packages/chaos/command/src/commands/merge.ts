import { dirname, join } from 'node:path';
import { Misuse } from '@qflow/core';
import { consoleReporter, recordOf } from '@qflow/report';
import type { ExperimentsPart, SearchPart, SeedsPart } from '@qflow/runner';
import {
  baselineOf,
  type FoundShard,
  formatsOf,
  mergeExperiments,
  nameOf,
  noteOnUpgrade,
  readShards,
  sparedServicesLine,
  updateBaseline,
} from '@qflow/runner';
import {
  exitCodeUnder,
  failOnFrom,
  failsFromUnder,
  keepRecords,
  newRunId,
  readHistory,
  recordFile,
  runDirectory,
  runsCompared,
  shownPath,
} from '@qflow/runner/results';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { mergeSearch, mergeSeeds } from '@qflow/search';

export type MergeFlags = Pick<RunFlags, 'out' | 'report' | 'failOn' | 'baseline' | 'updateBaseline'>;

/** Makes one result of the shards of a run. Resolves with the exit code of the whole run. @throws Misuse */
export async function merge(sources: readonly string[], flags: MergeFlags, io: Io): Promise<number> {
  const formats = formatsOf((flags.report ?? 'html').split(','));
  const failOn = failOnFrom(flags.failOn);
  const shards = await readShards(sources, io);
  if (flags.failOn !== undefined && shards[0]!.part.kind !== 'experiments')
    throw new Misuse('--fail-on', '--fail-on is for single runs; leave it out with the shards of --seeds');
  const baseline = baselineOf(flags.baseline, flags.updateBaseline === true, io.workingDirectory);
  if (baseline !== undefined && shards[0]!.part.kind !== 'experiments')
    throw new Misuse('--baseline', 'merge takes --baseline for single runs; with --seeds, give it to the shards');
  const runId = newRunId();
  const directory = runDirectory(flags.out || join('results', runId), io.workingDirectory, !flags.out);
  if (shards.some((shard) => shard.directory === directory.path)) {
    throw new Misuse('--out', `--out ${flags.out}: holds one of the shards; name another directory`);
  }
  const shown = shownPath(directory.path, io.workingDirectory);
  const earlier = readHistory(flags.out ? directory.path : dirname(directory.path), runsCompared);
  const gaps = gapsIn(shards);
  const { count, part } = shards[0]!;
  directory.create();
  keepRecords(earlier, directory);
  io.out(`Merging ${shards.length} of ${count} shards\n`);

  const finish = (names: readonly string[], exitCode: number): number => {
    io.out(`Results: ${names.map((name) => join(shown, name)).join(', ')}\n`);
    if (gaps.length > 0) io.error(`qflow-chaos: the run is incomplete: ${gaps.join(', ')}\n`);
    return exitCode;
  };
  if (part.kind !== 'experiments') {
    const { summary, files, exitCode } =
      part.kind === 'search'
        ? mergeSearch(shards as FoundShard<SearchPart>[], gaps, shown)
        : mergeSeeds(shards as FoundShard<SeedsPart>[], gaps, shown);
    io.out(`${summary}\n`);
    for (const file of files) directory.write(file);
    return finish([`${part.kind}.json`], exitCode);
  }
  const result = mergeExperiments(shards as FoundShard<ExperimentsPart>[], runId, directory.path, baseline);
  const failsFrom = failsFromUnder(failOn);
  await consoleReporter({ write: io.out, columns: io.columns, colors: io.colors, failsFrom }).onRunEnd?.(result);
  const before = earlier.runs.filter(
    (run) => !shards.some((shard) => shard.directory && shard.directory === run.directory),
  );
  const records = before.map(({ record }) => record);
  const files = formats.flatMap((format) => format.render(result, records));
  for (const file of [recordFile(recordOf(result)), ...files]) directory.write(file);
  const note = (line: string): void => io.out(`${line}\n`);
  if (baseline?.isUpdated) note(updateBaseline(baseline.file, result, io.workingDirectory));
  const upgrade = noteOnUpgrade(baseline, result);
  if (upgrade !== undefined) note(upgrade);
  const spared = sparedServicesLine(result);
  const exitCode = exitCodeUnder(failOn, result, { ...earlier, runs: before }, note);
  // No choice excuses a missing shard.
  const code = finish(files.map(({ name }) => name).reverse(), gaps.length > 0 ? exitCode || 3 : exitCode);
  if (spared !== null) note(spared);
  return code;
}

function gapsIn(shards: readonly FoundShard[]): readonly string[] {
  const { count } = shards[0]!;
  return Array.from({ length: count }, (_, place) => place + 1).flatMap((index) => {
    const part = shards.find((shard) => shard.index === index)?.part;
    if (part === undefined) return `${nameOf({ index, count })} is missing`;
    return part.kind !== 'experiments' && part.isCutShort ? `${nameOf({ index, count })} was cut short` : [];
  });
}
