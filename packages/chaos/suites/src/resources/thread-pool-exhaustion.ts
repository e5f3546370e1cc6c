import { agreement, completedOperations, consistentVotes, exactlyOnce, recovered } from '@qflow/checkers';
import { at, experiment, seconds } from '@qflow/core';
import { effectsOnce, endsAtLimits, flows, flowsComplete, flowsEnd, runawaySteps, stepsBounded } from '@qflow/plugin';
import { slowSandbox } from '../conditions/slow-sandbox.ts';

export const threadPoolExhaustion = experiment({
  name: 'resources/thread-pool-exhaustion',
  question: 'Do endless steps of one owner delay the flows of others?',
  expectation:
    'Nodes limit the workers of each owner and end every endless step. The other flows complete within five seconds.',

  cluster: { nodes: 4, conditions: slowSandbox },
  workload: flows({ ratePerSecond: 8 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(5),
  timeline: [
    at(seconds(0.3), runawaySteps({ nodes: 'all', does: ['never-ends'], ratePerSecond: 60 }), { lastsMs: seconds(3) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    agreement(),
    consistentVotes(),
    exactlyOnce(),
    effectsOnce(),
    stepsBounded({ within: 48 }),
    endsAtLimits(),
    flowsEnd({ share: 0.75, overtakenBy: 15 }),
    flowsComplete({ withinMs: seconds(5) }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 20, phase: 'harm' }),
  ],
});
