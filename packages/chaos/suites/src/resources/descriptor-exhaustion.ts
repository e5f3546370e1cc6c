import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, fewDescriptors, register, seconds } from '@qflow/core';
import { nodesSurvive } from '../checks/nodes-survive.ts';
import { servesThoseConnected } from '../checks/serves-those-connected.ts';
import { registerSafety } from '../register-safety.ts';

export const descriptorExhaustion = experiment({
  name: 'resources/descriptor-exhaustion',
  question: 'Does a node survive when it can open no more files and connections?',
  expectation: 'It refuses new connections, keeps serving those that it has, and accepts new ones as soon as it can.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(5),
  // Long enough for snapshots to fall due, which take new files.
  timeline: [at(seconds(0.3), fewDescriptors({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(3.5) })],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    nodesSurvive(),
    servesThoseConnected({ share: 0.25 }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['nodes-survive', 'serves-those-connected'],
});
