import { agreement, completedOperations, consistentVotes, exactlyOnce, recovered } from '@qflow/checkers';
import { crash, experiment, seconds, when } from '@qflow/core';
import { effectsOnce, flows, flowsComplete, flowsEnd, reassigned } from '@qflow/plugin';

const anyNode = { role: 'any', count: 1 } as const;
const killed = crash({ nodes: anyNode });
const lastsMs = seconds(0.4);

export const singleFailure = experiment({
  name: 'nodes/single-failure',
  question: 'Does every flow complete when the node that runs its steps is killed?',
  expectation:
    'Another node takes over within three seconds. Every flow completes, and each effect takes place exactly once.',

  cluster: { nodes: 4 },
  workload: flows({ ratePerSecond: 8 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(7),
  timeline: [
    // It has begun a step, and dies with what it knows of it.
    when('step-started', killed, { afterMs: seconds(0.3), lastsMs }),
    // It has said what its steps came to, and nobody has heard of it.
    when('attested', killed, { afterMs: seconds(1.7), lastsMs }),
    // It has handed in what its committee attests, and the next in line does so again when it is gone.
    when('leg-sent', killed, { afterMs: seconds(3.1), lastsMs }),
    when('leg-sent', killed, { afterMs: seconds(4.5), lastsMs }),
    when('leg-sent', killed, { afterMs: seconds(5.9), lastsMs }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    agreement(),
    consistentVotes(),
    exactlyOnce(),
    effectsOnce(),
    flowsEnd({ share: 0.75, overtakenBy: 15 }),
    flowsComplete({ withinMs: seconds(5) }),
    reassigned({ withinMs: seconds(3) }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 20, phase: 'harm' }),
  ],
});
