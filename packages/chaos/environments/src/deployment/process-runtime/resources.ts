import {
  type ClusterNode,
  clockJumped,
  cpuExhausted,
  descriptorsExhausted,
  memoryLimited,
  processorTaken,
} from '@qflow/core';
import { holdingsNow, serverAmong, threadTimesOf } from '@qflow/host';
import { exhaustedDescriptors } from '../exhausted-descriptors.ts';
import { limitedMemory } from '../limited-memory.ts';
import { type LimitedNode, listensWithout } from '../listens-without.ts';
import type { Resources, ServingNode } from '../runtime.ts';
import { clockJumps } from './clock-jumps.ts';
import { cpuContention } from './cpu-contention.ts';

/** Limits, clock jumps, and usage from /proc. */
export function processResources(nodes: readonly ServingNode[], mark: string): Resources {
  /** A limit goes on the process that serves, not on the shell or npm that started it. */
  const serverOf = ({ index }: ClusterNode): LimitedNode => {
    const { identity, endpoint, link } = nodes[index]!;
    const port = link()?.port;
    return {
      endpoint,
      identity: () => (port === undefined ? identity() : serverAmong(identity(), port)),
      listensWithout: (isLimited) => listensWithout(nodes[index]!, isLimited),
    };
  };
  const descriptors = exhaustedDescriptors(serverOf);
  const cpu = cpuContention(nodes, mark);
  return {
    means: {
      [cpuExhausted.name]: cpu,
      [clockJumped.name]: clockJumps(nodes),
      [descriptorsExhausted.name]: descriptors,
      [memoryLimited.name]: limitedMemory(serverOf),
      [processorTaken.name]: {
        lift: async () => undefined,
        account: async ({ index }) => ({ ...threadTimesOf(nodes[index]!.identity().pid) }),
      },
    },

    async usage() {
      const holdingsOf = holdingsNow();
      return new Map(
        nodes.flatMap((found) => {
          const held = found.state() === 'running' ? holdingsOf(found.identity(), found.endpoint()) : null;
          return held === null ? [] : [[found.node.name, held] as const];
        }),
      );
    },

    onExit(node) {
      descriptors.forget(node);
      cpu.forget(node);
    },
    close: () => Promise.all([descriptors.close(), cpu.close()]),
  };
}
