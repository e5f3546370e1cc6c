import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, littleMemory, register, seconds, slow } from '@qflow/core';
import { warnsFirst } from '@qflow/plugin';
import { nodesSurvive } from '../checks/nodes-survive.ts';
import { registerSafety } from '../register-safety.ts';

const same = { sameAs: 'degrading' } as const;

export const gradualDegradation = experiment({
  name: 'resources/gradual-degradation',
  question: 'Does a node that slowly runs out of everything say so before it fails anybody?',
  expectation:
    'It reports that it is degraded, and why, before it refuses work. Others take that work, and the node lives.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 20, valueBytes: 8_000, timeoutMs: 5_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.2), littleMemory({ nodes: { role: 'any', count: 1 }, megabytes: 30 }), { label: 'degrading' }),
    at(seconds(2.5), slow({ nodes: same, stoppedShare: [0.2, 0.4] }), { lastsMs: seconds(1) }),
    at(seconds(5), littleMemory({ nodes: same, megabytes: 12 })),
  ],
  takes: { memoryMegabytes: 500 },
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    nodesSurvive(),
    warnsFirst(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['warns-first'],
});
