import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Experiment, Misuse, parseDuration, type RunConfiguration, runConfigurationSchema } from '@qflow/core';
import type { RunFlags } from '../flags.ts';
import { entryOf } from '../runs/other-build.ts';
import { shellWord } from '../runs/shell-word.ts';
import { type SeedRange, seedRangeOf } from '../seeds/range.ts';
import { shrinkTimeOf } from '../seeds/shrink-time.ts';

/** What of the request only virtual time can do: many seeds, and configurations other than the experiment's own. */
export interface Exploration {
  readonly seeds: SeedRange | null;
  readonly searchMs: number | null;
  readonly corpus: string | false | null;
  readonly draws: boolean;
  readonly configuration: RunConfiguration | null;
  readonly replayFlags: readonly string[];
  /** The module of another build to compare with; null: none. */
  readonly against: string | null;
  readonly jobs: number | null;
  readonly shrinkWithinMs: number;
}

/** @throws Misuse where flags do not go together, or need another environment */
export function explorationOf(
  flags: RunFlags,
  environment: string,
  experiments: readonly Experiment[],
  workingDirectory: string,
): Exploration {
  const seeds = flags.seeds === undefined ? null : seedRangeOf(flags.seeds);
  const searchMs = flags.searchFor === undefined ? null : searchTimeOf(flags.searchFor);
  const draws = flags.draw ?? seeds !== null;
  const file = flags.runConfiguration;
  const refuse = (flag: string, why: string): Misuse => new Misuse(flag, `${flag} ${why}`);

  if (environment !== 'simulation') {
    const replaying = `needs an environment whose runs replay, and those of "${environment}" do not; add --env simulation`;
    if (seeds !== null) throw refuse('--seeds', replaying);
    if (flags.draw === true) throw refuse('--draw', replaying);
    if (file !== undefined) throw refuse('--run-configuration', replaying);
  }
  if (seeds !== null && flags.seed !== undefined)
    throw refuse('--seeds', 'and --seed are two ways to say it; leave one out');
  if (seeds !== null && flags.dryRun === true) {
    throw refuse('--dry-run', 'shows one run; give it --seed FIRST --draw for one of the range');
  }
  for (const [flag, value] of [
    ['--against', flags.against],
    ['--jobs', flags.jobs],
    ['--shrink-within', flags.shrinkWithin],
  ] as const) {
    if (seeds === null && searchMs === null && value !== undefined)
      throw refuse(flag, 'is for ranges of seeds; add --seeds FIRST..LAST');
  }
  if (file !== undefined && (seeds !== null || draws)) {
    throw refuse('--run-configuration', 'gives the configuration; leave out --seeds and --draw');
  }
  if (file !== undefined && experiments.length !== 1) {
    throw refuse('--run-configuration', `is for one experiment, and ${experiments.length} are chosen; name one`);
  }
  if (flags.corpus === '') throw refuse('--corpus', 'needs the name of a file');
  return {
    seeds,
    searchMs,
    corpus: flags.corpus ?? null,
    draws,
    configuration: file === undefined ? null : configurationIn(file, workingDirectory),
    replayFlags: file === undefined ? (draws ? ['--draw'] : []) : [`--run-configuration ${shellWord(file)}`],
    against: flags.against === undefined ? null : entryOf(flags.against, workingDirectory),
    jobs: flags.jobs === undefined ? null : jobsOf(flags.jobs),
    shrinkWithinMs: flags.shrink === false ? 0 : shrinkTimeOf(flags.shrinkWithin, '--shrink-within'),
  };
}

function searchTimeOf(text: string): number {
  const forMs = parseDuration(text, 's');
  if (forMs !== null && forMs > 0) return forMs;
  throw new Misuse('--for', `--for is "${text}"; allowed is a time above 0, such as 10m; a bare number counts seconds`);
}

function jobsOf(text: string): number {
  const jobs = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (jobs >= 1) return jobs;
  throw new Misuse('--jobs', `--jobs is "${text}"; allowed is a whole number from 1 to 999`);
}

function configurationIn(file: string, workingDirectory: string): RunConfiguration {
  const where = `--run-configuration ${file}`;
  let said: unknown;
  try {
    said = JSON.parse(readFileSync(resolve(workingDirectory, file), 'utf8'));
  } catch (thrown) {
    const why = thrown instanceof Error ? thrown.message.replace(/\s+/g, ' ') : String(thrown);
    throw new Misuse('--run-configuration', `${where}: ${why}`);
  }
  const checked = runConfigurationSchema.safeParse(said);
  if (checked.success) return checked.data;
  const [issue] = checked.error.issues;
  throw new Misuse('--run-configuration', `${where}: ${issue?.path.join('.') || 'the whole'}: ${issue?.message}`);
}
