import type { ClusterNode, ProcessIdentity } from '@qflow/core';
import { limitOpenFiles, NodeIsDown, openFilesOf, restoreOpenFiles, stateOf } from '@qflow/host';
import { type Crowd, crowdAt } from './idle-connections.ts';
import type { LimitedNode } from './listens-without.ts';
import type { Outsider } from './outsider.ts';

interface Exhausted {
  readonly process: ProcessIdentity;
  /** The limit that it had. */
  readonly descriptors: number;
  readonly crowd: Crowd;
}

/**
 * A file that was opened amid a thousand connections keeps its high number. A limit above that number would leave more descriptors free
 * than the idle connections can take.
 */
const MOST_FREE = 128;

/** Sets the limits of processes of this user, and connects to the nodes' APIs past every rule of their links. */
export function exhaustedDescriptors(nodeOf: (node: ClusterNode) => LimitedNode): Outsider {
  const exhausted = new Map<string, Exhausted>();
  const leave = (name: string): void => {
    exhausted.get(name)?.crowd.leave();
    exhausted.delete(name);
  };
  /** The limit from before the first of several overlapping faults. */
  const originalOf = (node: ClusterNode): number => {
    const earlier = exhausted.get(node.name);
    const isOn = earlier !== undefined && stateOf(earlier.process) !== 'gone';
    return isOn ? earlier.descriptors : openFilesOf(nodeOf(node).identity().pid).limit;
  };

  return {
    async apply(node) {
      const process = nodeOf(node).identity();
      const endpoint = nodeOf(node).endpoint();
      if (endpoint === null) {
        throw new NodeIsDown(node, 'exhaust');
      }
      const before = originalOf(node);
      const { highest, open } = openFilesOf(process.pid);
      // Not below the low numbers that are in use: Node.js 20 has one in reserve, by which it turns newcomers away, and leaves them
      // waiting when that one is above the limit.
      const limit = Math.min(highest + 1, open + MOST_FREE);
      await limitOpenFiles(process, limit);
      const room = (): number => (stateOf(process) === 'gone' ? 0 : openFilesOf(process.pid).free);
      leave(node.name);
      exhausted.set(node.name, { process, descriptors: before, crowd: crowdAt(endpoint, room) });
      return { limit };
    },
    async lift(name, begins) {
      const found = exhausted.get(name);
      if (found !== undefined) {
        begins();
        leave(name);
        await restoreOpenFiles(found.process, found.descriptors);
      }
    },
    on: async () => [...exhausted].filter(([, { process }]) => stateOf(process) !== 'gone').map(([name]) => name),
    escapes(node) {
      const before = exhausted.get(node.name)?.descriptors;
      return before !== undefined && nodeOf(node).listensWithout((pid) => openFilesOf(pid).limit < before);
    },
    traces(node) {
      const process = nodeOf(node).identity();
      return { process, descriptors: originalOf(node) };
    },
    async account(node) {
      const { limit, free } = openFilesOf(nodeOf(node).identity().pid);
      return { limit, original: originalOf(node), free, turnedAway: exhausted.get(node.name)?.crowd.turnedAway() ?? 0 };
    },
    remedy: (name) => {
      const { process, descriptors } = exhausted.get(name)!;
      return `prlimit --pid ${process.pid} --nofile=${descriptors}:`;
    },
    forget: leave,
    async close() {
      for (const name of [...exhausted.keys()]) {
        leave(name);
      }
    },
  };
}
