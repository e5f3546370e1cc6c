import type { ProcessIdentity } from '@qflow/core';
import { isLauncher, mayUseNetwork, membersOf, programOf } from '@qflow/host';

/** The names of the programs in a tree that may dial, and have no adapter. */
export async function unguardedIn(tree: ProcessIdentity, guarded: ReadonlySet<number>): Promise<readonly string[]> {
  const members = membersOf(tree);
  const proper = members.filter((member) => !isLauncher(member));
  const pids = (proper.length > 0 ? proper : members).map(({ pid }) => pid);
  // Beside a guarded program, a process without a socket is a helper such as esbuild. Alone, it is the application.
  const hasGuarded = pids.some((pid) => guarded.has(pid));
  const names = pids.map(async (pid) =>
    guarded.has(pid) || (hasGuarded && !(await mayUseNetwork(pid))) ? [] : (programOf(pid) ?? []),
  );
  return (await Promise.all(names)).flat();
}
