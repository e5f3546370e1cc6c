import { completedOperations, noLostElements, setFull } from '@qflow/checkers';
import { at, crash, experiment, partition, pause, seconds, set } from '@qflow/core';

const common = {
  expectation: 'Every acknowledged write is there in the end.',
  cluster: { nodes: 3 },
  workload: set({ ratePerSecond: 100 }),
  // Many systems resynchronise a node that was away before it counts again.
  recovery: { withinMs: seconds(20) },
  checks: [noLostElements(), setFull({ linearizable: false }), completedOperations({ atLeast: 50, phase: 'harm' })],
} as const;

/** Nothing is overwritten, so that a loss shows even where the values of registers would cover it up. */
export const writesAndNodes = experiment({
  ...common,
  name: 'nodes/acknowledged-writes',
  question: 'Does the system keep every acknowledged write when its leader is killed, and the next one is paused?',
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.5), crash({ nodes: 'leader' }), { lastsMs: seconds(2), awaitsFailover: true }),
    at(seconds(4), pause({ nodes: 'leader' }), { lastsMs: seconds(3), awaitsFailover: true }),
  ],
});

/** The same faults, with the question that they put to a system without a leader. */
export const writesAndLoneNodes = experiment({
  ...writesAndNodes,
  question: 'Does the system keep every acknowledged write when a server is killed, and then paused?',
});

export const writesAndLinks = experiment({
  ...common,
  about: 'leader',
  name: 'network/acknowledged-writes',
  question: 'Does the system keep the writes of a leader that clients can reach and its peers cannot?',
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.5), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(5), awaitsFailover: true }),
  ],
});
