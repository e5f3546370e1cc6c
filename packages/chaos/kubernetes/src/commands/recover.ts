import type { PlatformFlags, PlatformIo } from '@qflow/core';
import { leftoversIn } from '../environment/recover.ts';
import { asMisuse, namespacesFor } from './place.ts';

/** Needs no file of the machine that made the run. Resolves with the exit code: 0 nothing is left, 5 something is. */
export async function recoverCluster(flags: PlatformFlags, io: PlatformIo): Promise<number> {
  const { kubectl, namespaces } = await namespacesFor(flags, io);
  const found = await Promise.all(namespaces.map((namespace) => leftoversIn(kubectl, namespace))).catch(asMisuse);
  const live = found.filter((one) => typeof one === 'string');
  const leftovers = found.filter((one) => typeof one !== 'string').flat();
  if (flags.json === true) {
    io.out(`${JSON.stringify({ leftovers, live }, null, 2)}\n`);
    return leftovers.length === 0 ? 0 : 5;
  }
  for (const run of live) io.out(`Run ${run} is alive, and is left alone.\n`);
  if (leftovers.length === 0) io.out('Nothing is left of earlier runs.\n');
  let left = leftovers.length;
  for (const { what, undo } of leftovers) {
    const failure =
      flags.check === true
        ? ''
        : await undo().then(
            () => null,
            ({ message }: Error) => ` (${message})`,
          );
    if (failure === null) left -= 1;
    io.out(failure === null ? `Removed: ${what}\n` : `Left: ${what}${failure}\n`);
  }
  return left === 0 ? 0 : 5;
}
