import { Misuse } from '@qflow/core';
import { fileLever, findLeftovers, stateDirectory } from '@qflow/host';
import type { Io } from '@qflow/runner/terminal';
import { namesCluster, type PlaceFlags } from '../cluster-flags.ts';

export interface HaltFlags extends PlaceFlags {
  readonly check?: true;
  readonly json?: true;
}

/**
 * Stops every run on this machine and blocks new ones. Each run heals first, which takes its time. Resolves with the exit
 * code; with `--check` it is 4 while runs are halted. @throws Misuse
 */
export async function halt(reason: string | undefined, flags: HaltFlags, io: Io): Promise<number> {
  const state = stateDirectory(io.environment);
  const lever = fileLever(state);
  if (flags.check === true && reason !== undefined) {
    throw new Misuse('--check', '--check only tells and a reason halts; leave out one of them');
  }
  if (namesCluster(flags)) {
    const { cluster, platformIo } = await import('../platforms.ts');
    return cluster.halt(flags.check === true ? null : (reason ?? 'qflow-chaos halt'), flags, platformIo(io));
  }
  const pulled = flags.check === true ? lever.halted() : await lever.halt(reason ?? 'qflow-chaos halt');
  const { live } = findLeftovers(state);
  if (flags.json === true) {
    io.out(`${JSON.stringify({ halted: pulled, live }, null, 2)}\n`);
  } else if (pulled === null) {
    io.out('Nothing is halted.\n');
  } else {
    io.out(`Halted since ${pulled.at}: ${pulled.reason}. New runs are blocked until "qflow-chaos resume".\n`);
    for (const { directory, framework } of live) io.out(`${directory}: process ${framework.pid} heals and ends\n`);
  }
  return flags.check === true && pulled !== null ? 4 : 0;
}

/** Lets runs start again. */
export async function resume(io: Io, flags: PlaceFlags = {}): Promise<void> {
  if (namesCluster(flags)) {
    const { cluster, platformIo } = await import('../platforms.ts');
    return cluster.resume(flags, platformIo(io));
  }
  const lifted = await fileLever(stateDirectory(io.environment)).resume();
  io.out(
    lifted === null
      ? 'Nothing was halted.\n'
      : `Runs are allowed again. They were halted since ${lifted.at}: ${lifted.reason}\n`,
  );
}
