import type { Means, ProcessIdentity } from '@qflow/core';
import { setWallClock, wallClockOffset } from '@qflow/host';
import type { ServingNode } from '../runtime.ts';

export function clockJumps(nodes: readonly ServingNode[]): Means {
  const patched = new Map<string, ProcessIdentity>();
  return {
    async apply({ name, index }, { aheadMs }: { readonly aheadMs: number }) {
      const tree = nodes[index]!.identity();
      patched.set(name, tree);
      setWallClock(tree, aheadMs);
      return undefined;
    },
    async lift(name, begins) {
      const tree = patched.get(name);
      if (tree === undefined || wallClockOffset(tree) === 0) return;
      begins();
      setWallClock(tree, 0);
    },
    on: async () => [...patched].filter(([, tree]) => wallClockOffset(tree) !== 0).map(([name]) => name),
    account: async ({ index }) => wallClockOffset(nodes[index]!.identity()),
  };
}
