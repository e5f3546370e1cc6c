import type { Conditions } from '@qflow/core';

/** As many nodes as a run may be given. */
const nodes = Array.from({ length: 10 }, (_, node) => node);

/**
 * A simulated step really runs, so those that never end would take a simulation as long as a real cluster. On machines that are
 * slower in running steps, and in nothing else, fewer instructions fill the same time. They have two workers, as nodes that
 * ship do.
 */
export const slowSandbox: Conditions = {
  link: null,
  limits: { linkQueueBytes: null, fuelPerMs: 50_000 },
  machines: nodes.map((node) => ({
    node,
    stepMs: 0,
    inboxBytes: null,
    descriptors: null,
    connections: null,
    workers: 2,
    stepMemoryBytes: null,
  })),
  disks: [],
  clocks: [],
};
