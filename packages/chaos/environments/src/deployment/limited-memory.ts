import type { ClusterNode, Means, MemoryHeld, ProcessIdentity } from '@qflow/core';
import { limitMemory, memoryOf, restoreMemory, stateOf } from '@qflow/host';
import type { LimitedNode } from './listens-without.ts';

interface Limited {
  readonly process: ProcessIdentity;
  readonly before: number | null;
  /** In bytes. Absent until it has been set. */
  limit?: number;
}

const megabyte = 2 ** 20;
const inMegabytes = (bytes: number): number => Math.round(bytes / megabyte);

/** Sets the limits of memory of processes of this user. */
export function limitedMemory(nodeOf: (node: ClusterNode) => LimitedNode): Means {
  const limited = new Map<string, Limited>();
  const isOn = ({ name }: Pick<ClusterNode, 'name'>): boolean => {
    const found = limited.get(name);
    return found !== undefined && stateOf(found.process) !== 'gone';
  };
  /** The limit that it had before the first of several; of its next life, whatever that has. */
  const beforeAll = (node: ClusterNode, present: number | null): number | null =>
    isOn(node) ? limited.get(node.name)!.before : present;
  return {
    async apply(node, { megabytes }: { readonly megabytes: number }) {
      const process = nodeOf(node).identity();
      const { held, limit: before } = memoryOf(process.pid);
      const entry: Limited = { process, before: beforeAll(node, before) };
      limited.set(node.name, entry);
      // Half of what it holds: nor is it given what it has handed back meanwhile.
      const limit = megabytes === 0 ? Math.round(held / 2) : held + Math.round(megabytes * megabyte);
      await limitMemory(process, limit);
      entry.limit = limit;
      return { held: inMegabytes(held) };
    },
    async lift(name, begins) {
      const found = limited.get(name);
      if (found !== undefined) {
        begins();
        limited.delete(name);
        await restoreMemory(found.process, found.before);
      }
    },
    on: async () => [...limited.keys()].filter((name) => isOn({ name })),
    escapes(node) {
      const limit = limited.get(node.name)?.limit;
      return limit !== undefined && nodeOf(node).listensWithout((pid) => (memoryOf(pid).limit ?? Infinity) <= limit);
    },
    traces(node) {
      const process = nodeOf(node).identity();
      return { process, dataBytes: beforeAll(node, memoryOf(process.pid).limit) };
    },
    async account(node) {
      const { held, limit } = memoryOf(nodeOf(node).identity().pid);
      return { held: inMegabytes(held), limit: limit === null ? null : inMegabytes(limit) } satisfies MemoryHeld;
    },
    remedy: (name) => {
      const { process, before } = limited.get(name)!;
      return `prlimit --pid ${process.pid} --data=${before ?? 'unlimited'}:`;
    },
  };
}
