import type { Means, ProcessIdentity } from '@qflow/core';
import { holdsPort, setWallClock, wallClockOffset, wallClockOffsets } from '@qflow/host';
import type { ServingNode } from '../runtime.ts';

export function clockJumps(nodes: readonly ServingNode[]): Means {
  const patched = new Map<string, ProcessIdentity>();
  const inForce = new Set<string>();
  return {
    async apply({ name, index }, { aheadMs }: { readonly aheadMs: number }) {
      const tree = nodes[index]!.identity();
      patched.set(name, tree);
      setWallClock(tree, aheadMs);
      inForce.add(name);
      return undefined;
    },
    async lift(name, begins) {
      inForce.delete(name);
      const tree = patched.get(name);
      if (tree === undefined || wallClockOffset(tree) === 0) return;
      begins();
      setWallClock(tree, 0);
    },
    on: async () => [...patched].filter(([, tree]) => wallClockOffset(tree) !== 0).map(([name]) => name),
    /** Every new program has the true time. A helper that a server runs does not matter, but a worker with a socket of the node does. */
    escapes({ name, index }) {
      if (!inForce.has(name)) return false;
      const offsets = wallClockOffsets(patched.get(name)!);
      const spared = offsets.filter(({ aheadMs }) => aheadMs === 0).map(({ pid }) => pid);
      if (spared.length === 0) return false;
      const port = nodes[index]!.link()?.port;
      return spared.length === offsets.length || (port !== undefined && holdsPort(spared, port, 'any'));
    },
    account: async ({ index }) => wallClockOffset(nodes[index]!.identity()),
  };
}
