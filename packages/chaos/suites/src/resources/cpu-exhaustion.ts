import { completedOperations, noLostElements } from '@qflow/checkers';
import { at, exhaustCpu, experiment, seconds, set } from '@qflow/core';

export const cpuExhaustion = experiment({
  name: 'resources/cpu-exhaustion',
  question: 'Does the system keep every acknowledged write when one node is starved of CPU?',
  expectation: 'The node stays up, no write is lost, and the system recovers.',

  cluster: { nodes: 3 },
  workload: set({ ratePerSecond: 100 }),
  harmMs: seconds(6),
  timeline: [at(seconds(0.5), exhaustCpu({ nodes: { role: 'any', count: 1 }, share: 0.05 }), { lastsMs: seconds(4) })],
  takes: { cores: 1 },
  recovery: { withinMs: seconds(20) },
  checks: [noLostElements(), completedOperations({ atLeast: 20, phase: 'harm' })],
});
