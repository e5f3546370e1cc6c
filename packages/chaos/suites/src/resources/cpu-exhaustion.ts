import { agreement, completedOperations, consistentVotes, linearizable, recovered } from '@qflow/checkers';
import { at, experiment, register, seconds } from '@qflow/core';
import { busySteps, consensusNotStarved, stepsStepBack } from '@qflow/plugin';
import { degradesAtMost } from '../checks/degrades-at-most.ts';

export const cpuExhaustion = experiment({
  name: 'resources/cpu-exhaustion',
  question: 'Do steps that take all processor time delay the nodes that vote and answer?',
  expectation:
    'Nodes run steps with less right to the processor. Blocks go on becoming final, and answers take little longer than before.',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 20, timeoutMs: 5_000 }),
  baselineMs: seconds(2),
  harmMs: seconds(5),
  timeline: [at(seconds(0.3), busySteps({ nodes: 'all', ratePerSecond: 40 }), { lastsMs: seconds(3) })],
  takes: { cores: 1 },
  recovery: { withinMs: seconds(10) },
  checks: [
    agreement(),
    consistentVotes(),
    linearizable({ budget: { steps: 10e6 } }),
    stepsStepBack(),
    consensusNotStarved({ withinMs: 1_000, under: 'busy steps' }),
    degradesAtMost({ factor: 15, baselineAtLeastMs: 80 }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
});
