import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, fullDisk, register, seconds } from '@qflow/core';
import { silentWhileFull, votesAgain } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

export const storageExhaustion = experiment({
  name: 'resources/storage-exhaustion',
  question: 'What does a node do when its disk fills up in the middle of a write?',
  expectation:
    'It reports the full disk, and neither votes nor answers until there is space. Then it goes on, and nothing is lost.',

  cluster: { nodes: 7 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(5),
  timeline: [
    at(seconds(0.2), fullDisk({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.5) }),
    at(seconds(2.4), fullDisk({ nodes: { role: 'any', count: 'tolerance' } }), { lastsMs: seconds(0.8) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    silentWhileFull(),
    votesAgain(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
