import type { PlatformFlags, PlatformIo } from '@qflow/core';
import { openEngine } from '@qflow/host/programs';
import { labelled, sweep } from './docker/sweep/sweep.ts';

/**
 * Finds by label what runs of any machine left on the engine, and removes it. A run lives as long as its keeper,
 * and the store of `test` ends with its run.
 * Resolves with the exit code: 0 nothing is left, 5 something may be.
 */
export async function recoverDocker(flags: PlatformFlags, io: PlatformIo): Promise<number> {
  try {
    const engine = await openEngine();
    const found = await labelled(engine);
    const live = found
      .filter(({ role, state }) => (role === 'keeper' || role === 'store') && state === 'running')
      .map(({ owner }) => owner);
    const leftovers = found.filter(({ owner }) => !live.includes(owner));
    let exitCode = flags.check && leftovers.length > 0 ? 5 : 0;
    if (flags.json) {
      io.out(`${JSON.stringify({ leftovers, live }, null, 2)}\n`);
      return exitCode;
    }
    for (const owner of live) io.out(`${owner}: runs now, left alone\n`);
    if (leftovers.length === 0) io.out('Nothing is left on the Docker engine.\n');
    for (const owner of new Set(leftovers.map((one) => one.owner))) {
      const names = leftovers.filter((one) => one.owner === owner).map(({ kind, name }) => `${kind} ${name}`);
      try {
        if (!flags.check) await sweep(engine, owner);
        io.out(`${owner}: ${flags.check ? 'left' : 'removed'} ${names.join(', ')}\n`);
      } catch (error) {
        io.out(`${owner}: not recovered: ${(error as Error).message}\n`);
        exitCode = 5;
      }
    }
    return exitCode;
  } catch (error) {
    io.error(`qflow-chaos: ${(error as Error).message}\n`);
    return 5;
  }
}
