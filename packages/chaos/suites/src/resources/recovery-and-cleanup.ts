import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, fewDescriptors, fullDisk, holdConnections, inTurn, register, seconds } from '@qflow/core';
import { noTrend } from '../checks/no-trend.ts';
import { nodesSurvive } from '../checks/nodes-survive.ts';
import { registerSafety } from '../register-safety.ts';

/** By name: it is looked at after each round. Every cluster has it. */
const one = { names: ['n1'] };
const rounds = 6;

export const recoveryAndCleanup = experiment({
  name: 'resources/recovery-and-cleanup',
  question: 'Does a node give everything back when it runs out of connections, files and disk again and again?',
  expectation: 'After each round it holds as much as after the one before.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 20, timeoutMs: 5_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(13),
  timeline: [
    at(seconds(0.1), fullDisk({ nodes: one }), { lastsMs: seconds(0.1), ifPossible: true }),
    at(seconds(1.6), fewDescriptors({ nodes: one }), { lastsMs: seconds(0.1) }),
    ...inTurn({ fromMs: seconds(3.1), everyMs: seconds(1.5), times: rounds }, (atMs) =>
      at(atMs, holdConnections({ nodes: one }), { lastsMs: seconds(0.1) }),
    ),
  ],
  // Each begins once the one before is healed.
  order: 'drawn',
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    nodesSurvive(),
    noTrend({ allowed: { descriptors: 5, threads: 5, residentMegabytes: 150 } }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['no-trend', 'nodes-survive'],
});
