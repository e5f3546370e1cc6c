import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, every, experiment, pause, register, restart, seconds } from '@qflow/core';
import { availableFor } from '../checks/available-for.ts';
import { noLeak } from '../checks/no-leak.ts';
import { registerSafety } from '../register-safety.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

export const randomFailuresUnderLoad = experiment({
  name: 'nodes/random-failures-under-load',
  question: 'Does a busy cluster keep its promises while its nodes are killed, paused and restarted at random?',
  expectation: 'It serves nine of ten operations all the while, loses no acknowledged write, and leaks no resources.',

  cluster: { nodes: 4 },
  // The highest load of the suite.
  workload: register({ keys: 5, ratePerSecond: 100 }),
  baselineMs: seconds(1),
  harmMs: seconds(6.4),
  timeline: [
    // One of each for sure; each repetition with the probability `failureRate`.
    at(seconds(0.3), restart(anyNode), { lastsMs: seconds(0.4), repeats: every(seconds(1.8), 2) }),
    at(seconds(0.9), crash(anyNode), { lastsMs: seconds(0.5), repeats: every(seconds(1.8), 2) }),
    at(seconds(1.5), pause(anyNode), { lastsMs: seconds(0.4), repeats: every(seconds(1.8), 2) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    availableFor({ share: 0.9, phase: 'harm' }),
    noLeak(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 200, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
