import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, littleMemory, register, seconds } from '@qflow/core';
import { nodesSurvive } from '../checks/nodes-survive.ts';
import { registerSafety } from '../register-safety.ts';

export const memoryExhaustion = experiment({
  name: 'resources/memory-exhaustion',
  question: 'What does a node do when its memory runs short, and when it has none left?',
  expectation:
    'It refuses new work while it can still vote, and lives. A node that has no memory left dies alone, and comes back with all that it acknowledged.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 30, valueBytes: 16_000, timeoutMs: 5_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.2), littleMemory({ nodes: { role: 'any', count: 1 }, megabytes: 30 }), { lastsMs: seconds(3) }),
    at(seconds(4.5), littleMemory({ nodes: { role: 'any', count: 1 }, megabytes: 0 }), { lastsMs: seconds(0.5) }),
  ],
  takes: { memoryMegabytes: 500 },
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    nodesSurvive(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['nodes-survive', 'linearizable', 'no-lost-writes'],
});
