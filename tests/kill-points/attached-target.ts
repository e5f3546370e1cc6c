import type { Capability, Target } from '@qflow/core';
import { nodeVariable } from './node-variable.ts';

/** What can be undone to a process that says how it is started again. */
export const attachOffers: readonly Capability[] = [
  'processes.kill',
  'processes.terminate',
  'processes.pause',
  'processes.slow',
  'processes.restart',
];

/** Processes that ran before, and run afterwards: nodes that do nothing but live. */
export const attachedTarget = (pids: readonly number[], directory: string): Target => ({
  name: 'attached',
  version: '0',
  workloads: [],
  tolerance: () => 1,
  attached: { nodes: pids.length },
  offers: attachOffers,
  prepare: async () => ({
    attach: (index) => ({
      pid: pids[index]!,
      program: 'sleep',
      endpoint: `n${index + 1}`,
      start: { ...sleeping, environment: { [nodeVariable]: directory }, directory: '/' },
    }),
  }),
});

export const sleeping = { executable: '/bin/sleep', arguments: ['600'] } as const;
