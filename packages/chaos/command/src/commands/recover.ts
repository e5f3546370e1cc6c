import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { findLeftovers, stateDirectory } from '@qflow/host';
import { describeLeftover, findingsOf, undoLeftovers } from '@qflow/runner/leftovers';
import type { Io } from '@qflow/runner/terminal';
import { namesCluster, type PlaceFlags } from '../cluster-flags.ts';

export interface RecoverFlags extends PlaceFlags {
  readonly env?: string;
  readonly json?: true;
  readonly check?: true;
  readonly force?: true;
}

/** Undoes whatever earlier runs left on this machine. Resolves with the exit code: 0 nothing is left, 5 something is. @throws Misuse */
export async function recover(directories: readonly string[], flags: RecoverFlags, io: Io): Promise<number> {
  if (flags.check === true && flags.force === true) {
    throw new Misuse('--force', '--check only lists and --force undoes; leave out one of them');
  }
  if (flags.json === true && flags.check !== true)
    throw new Misuse('--json', '--json belongs to --check, which lists what is left');
  if (namesCluster(flags)) {
    if (directories.length > 0 || flags.force === true) {
      throw new Misuse('--context', 'directories and --force apply to this machine, not to a cluster; leave them out');
    }
    const { cluster, platformIo } = await import('../platforms.ts');
    return cluster.recover(flags, platformIo(io));
  }
  if (flags.env !== undefined) {
    const { env, ...others } = flags;
    const { platforms, platformIo } = await import('../platforms.ts');
    const platform = platforms.find(({ environment }) => environment === env);
    if (platform?.recover === undefined || directories.length > 0) {
      const known = platforms.flatMap((one) => (one.recover ? `"${one.environment}"` : [])).join(' or ');
      throw new Misuse('--env', `--env takes only ${known}, and no directory; leave it out to recover this machine`);
    }
    return Math.max(await platform.recover(flags, platformIo(io)), flags.json ? 0 : await recover([], others, io));
  }
  const asked = directories.map((directory) => existing(directory, io.workingDirectory));
  const { leftovers, live } = findLeftovers(stateDirectory(io.environment), asked);

  if (flags.json === true) {
    io.out(`${JSON.stringify({ leftovers, live }, null, 2)}\n`);
    return leftovers.length === 0 ? 0 : 5;
  }
  for (const { directory, framework } of live) {
    io.out(`${directory}: runs now (process ${framework.pid}), left alone\n`);
  }
  if (leftovers.length === 0) {
    io.out('Nothing is left of earlier runs.\n');
    return 0;
  }
  if (flags.check === true) {
    for (const leftover of leftovers) {
      io.out(`${[describeLeftover(leftover), ...findingsOf(leftover)].join('\n  ')}\n`);
    }
    return 5;
  }
  const isClean = await undoLeftovers(leftovers, flags.force === true, (line) => io.out(`${line}\n`));
  return isClean ? 0 : 5;
}

function existing(directory: string, workingDirectory: string): string {
  const path = resolve(workingDirectory, directory);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return path;
  throw new Misuse(directory, `there is no directory "${directory}" to recover`);
}
