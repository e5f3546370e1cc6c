import {
  type Experiment,
  Misuse,
  parseDuration,
  type RunConfiguration,
  runConfigurationSchema,
  type Target,
} from '@qflow/core';
import { readText } from '@qflow/host';
import { qflowExtension } from '@qflow/plugin';
import type { RunFlags } from '../terminal/run-flags.ts';
import { entryOf } from './other-build.ts';
import { type SeedRange, seedRangeOf } from './seed-range.ts';
import { shrinkTimeOf } from './shrink-time.ts';
import { type Strategy, strategies } from './strategy.ts';

/** The part of a request that is about many runs, or about other faults than an experiment's own. */
export interface Exploration {
  /** Null: the one seed. */
  readonly seeds: SeedRange | null;
  /** How long to search, in real milliseconds; null: not at all. */
  readonly searchMs: number | null;
  /** The time into which `run --for` fits its experiments; null: all of them run. */
  readonly budgetMs: number | null;
  readonly mostRuns: number | null;
  readonly stopsAtFailure: boolean;
  /** A search or a range of seeds outside simulation. */
  readonly isRealSearch: boolean;
  readonly strategy: Strategy;
  /** The kinds of generated faults. Null: the usual ones. */
  readonly onlyFaults: readonly string[] | null;
  readonly skippedFaults: readonly string[];
  /** The file that keeps what a search has learnt. Null: the default; false: none. */
  readonly corpus: string | false | null;
  /** Whether the scenario of each run is generated. */
  readonly draws: boolean;
  readonly configuration: RunConfiguration | null;
  /** Flags beside seed, environment and settings without which the run would be another. */
  readonly replayFlags: readonly string[];
  /** The module of another build to compare with; null: none. */
  readonly against: string | null;
  /** How many runs at a time; null: one a core. */
  readonly jobs: number | null;
  /** Real milliseconds to shrink each distinct failure; 0: not at all. */
  readonly shrinkWithinMs: number;
}

const REAL_SHRINK_MS = 300_000;
const refuse = (flag: string, why: string): Misuse => new Misuse(flag, `${flag} ${why}`);

/** Only a prepared target tells whether its nodes can run in this process. */
export async function runsInSimulation(target: Target): Promise<boolean> {
  if ((target.environment ?? target.services ?? target.attached) !== undefined) return false;
  try {
    return (await target.prepare({ size: target.size ?? 4, seed: 0 })).inProcess !== undefined;
  } catch {
    return false;
  }
}

/** @throws Misuse where flags do not go together, or need another environment */
export function explorationOf(
  flags: RunFlags,
  { environment, target, seed }: { readonly environment: string; readonly target: Target; readonly seed: number },
  experiments: readonly Experiment[],
  workingDirectory: string,
): Exploration {
  const seeds = flags.seeds === undefined ? null : seedRangeOf(flags.seeds);
  const searchMs = flags.searchFor === undefined ? null : searchTimeOf(flags.searchFor);
  const isReal = environment !== 'simulation';
  const draws = flags.draw ?? (seeds !== null || (isReal && searchMs !== null));
  const isRealSearch = isReal && (draws || seeds !== null);
  const file = flags.runConfiguration;

  if (flags.against !== undefined && target.extension !== qflowExtension && target.name !== 'qflow') {
    throw refuse(
      '--against',
      `compares builds of Qflow, not of ${target.name}; run each build, then "qflow-chaos compare previous last"`,
    );
  }
  if (isReal) {
    refuseAny(
      { '--run-configuration': file, '--against': flags.against },
      `needs an environment whose runs replay, and those of "${environment}" do not; add --env simulation`,
    );
  }
  if (isRealSearch) checkRealSearch(flags, target);
  if (!(isReal && draws)) {
    refuseAny(
      { '--faults': flags.faults, '--skip-faults': flags.skipFaults, '--strategy': flags.strategy },
      'is for the generated scenarios of "explore" and --seeds outside simulation; leave it out',
    );
  }
  if (seeds !== null && flags.seed !== undefined)
    throw refuse('--seeds', 'and --seed are two ways to say it; leave one out');
  if (!isReal && (seeds ?? searchMs) !== null && flags.dryRun === true) {
    throw refuse('--dry-run', 'shows one run; give it --seed FIRST --draw for one of the range');
  }
  if (seeds === null && searchMs === null && !isRealSearch) {
    const { against, jobs, shrinkWithin, stopOnFailure } = flags;
    refuseAny(
      {
        '--against': against,
        '--jobs': isReal ? undefined : jobs,
        '--shrink-within': shrinkWithin,
        '--stop-on-failure': stopOnFailure,
      },
      'is for ranges of seeds; add --seeds FIRST..LAST',
    );
  }
  if (file !== undefined && (seeds !== null || draws)) {
    throw refuse('--run-configuration', 'gives the configuration; leave out --seeds and --draw');
  }
  if (file !== undefined && experiments.length !== 1) {
    throw refuse('--run-configuration', `is for one experiment, and ${experiments.length} are chosen; name one`);
  }
  if (flags.for !== undefined) {
    if (!isReal) throw refuse('--for', 'fits real experiments into a time; in simulation use "explore --for"');
    refuseAny(
      {
        '--seeds': flags.seeds,
        '--draw': draws || undefined,
        '--shard': flags.shard,
        '--dry-run': flags.dryRun,
        '--try': flags.try,
      },
      'does not go with --for, which chooses the experiments while they run; leave one out',
    );
  }
  if (flags.corpus === '') throw refuse('--corpus', 'needs the name of a file');
  return {
    seeds: seeds ?? (isRealSearch && searchMs === null ? { first: seed, last: seed } : null),
    searchMs,
    budgetMs: flags.for === undefined ? null : searchTimeOf(flags.for),
    mostRuns: flags.runs === undefined ? null : countOf('--runs', flags.runs, 1_000_000),
    stopsAtFailure: flags.stopOnFailure === true,
    isRealSearch,
    strategy: strategyOf(flags.strategy),
    onlyFaults: flags.faults?.split(/\s*,\s*/) ?? null,
    skippedFaults: flags.skipFaults?.split(/\s*,\s*/) ?? [],
    corpus: flags.corpus ?? null,
    draws,
    configuration: file === undefined ? null : configurationIn(file, workingDirectory),
    replayFlags: file === undefined ? (draws && !isReal ? ['--draw'] : []) : ['--run-configuration', file],
    against: flags.against === undefined ? null : entryOf(flags.against, workingDirectory),
    jobs: flags.jobs === undefined ? null : countOf('--jobs', flags.jobs, 999),
    shrinkWithinMs:
      flags.shrink === false
        ? 0
        : shrinkTimeOf(flags.shrinkWithin, '--shrink-within', isReal ? REAL_SHRINK_MS : undefined),
  };
}

function refuseAny(values: Readonly<Record<string, unknown>>, why: string): void {
  const flag = Object.keys(values).find((name) => values[name] !== undefined);
  if (flag !== undefined) throw refuse(flag, why);
}

function checkRealSearch({ jobs, keep, failOn }: RunFlags, { name, attached }: Target): void {
  if (attached !== undefined) {
    const why = `a search or a range of seeds needs a fresh system for each run, and ${name} runs already`;
    throw new Misuse('--target', `${why}; describe how to start it`);
  }
  refuseAny(
    { '--jobs': jobs === '1' ? undefined : jobs },
    'is for simulation and for single runs: a real search goes run by run. --shard splits it over machines',
  );
  refuseAny({ '--keep': keep, '--fail-on': failOn }, 'is for single runs; leave it out with --seeds');
}

/** Chance is the default for as long as the benchmark shows no gain from the bandit. */
function strategyOf(name = 'random'): Strategy {
  const strategy = strategies.find((one) => one === name);
  if (strategy === undefined) throw refuse('--strategy', `is "${name}"; allowed are ${strategies.join(' and ')}`);
  return strategy;
}

function searchTimeOf(text: string | false): number {
  if (text === false) return Infinity;
  const forMs = parseDuration(text, 's');
  if (forMs !== null && forMs > 0) return forMs;
  throw new Misuse('--for', `--for is "${text}"; allowed is a time above 0, such as 10m; a bare number counts seconds`);
}

function countOf(flag: string, text: string, most: number): number {
  const count = /^\d+$/.test(text) ? Number(text) : 0;
  if (count >= 1 && count <= most) return count;
  throw refuse(flag, `is "${text}"; allowed is a whole number from 1 to ${most}`);
}

function configurationIn(file: string, workingDirectory: string): RunConfiguration {
  const where = `--run-configuration ${file}`;
  let said: unknown;
  try {
    said = JSON.parse(readText(file, workingDirectory));
  } catch (thrown) {
    if (thrown instanceof Misuse) throw thrown;
    const why = thrown instanceof Error ? thrown.message.replace(/\s+/g, ' ') : String(thrown);
    throw new Misuse('--run-configuration', `${where}: ${why}`);
  }
  const checked = runConfigurationSchema.safeParse(said);
  if (checked.success) return checked.data;
  const [issue] = checked.error.issues;
  throw new Misuse('--run-configuration', `${where}: ${issue?.path.join('.') || 'the whole'}: ${issue?.message}`);
}
