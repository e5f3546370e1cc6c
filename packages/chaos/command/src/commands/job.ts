import { randomInt } from 'node:crypto';
import { Misuse } from '@qflow/core';
import { type JobFlags, jobFlagForms, printJob } from '@qflow/kubernetes';
import { greatestSeed } from '@qflow/runner';
import type { Io, RunFlags } from '@qflow/runner/terminal';
import { Command } from 'commander';
import { addExploreFlags, addRunFlags, plainSwitch } from '../flags.ts';
import { platformIo } from '../platforms.ts';

export type { JobFlags };

/** @throws Misuse */
export const job = (words: readonly string[], flags: JobFlags, io: Io): Promise<void> =>
  printJob({ words, flags: flagsIn(words), spareSeed: randomInt(greatestSeed + 1) }, flags, platformIo(io));

/** A mistake in the pod's command shows here, and not only in its log. */
function flagsIn([verb, ...rest]: readonly string[]): RunFlags {
  if (verb !== 'run' && verb !== 'explore') throw new Misuse('job', `a Job runs "run" or "explore", not "${verb}"`);
  const command = new Command()
    .argument('[names...]')
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  (verb === 'run' ? addRunFlags : addExploreFlags)(command);
  const misplaced = rest.find(
    (word) => word.startsWith('--') && Object.hasOwn(jobFlagForms, word.slice(2).split('=')[0]!),
  );
  if (misplaced !== undefined) throw new Misuse(misplaced, `${misplaced} belongs before "${verb}"`);
  const plain = rest.map((argument) => ({ argument, ...plainSwitch(argument) }).argument);
  const flags = command.parse(plain, { from: 'user' }).opts<RunFlags>();
  if ('shard' in flags) throw new Misuse('--shard', `the Job sets --shard itself; put --shards N before "${verb}"`);
  return flags;
}
