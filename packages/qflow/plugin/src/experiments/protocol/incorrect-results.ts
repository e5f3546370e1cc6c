import { agreement, completedOperations, consistentVotes, exactlyOnce, recovered } from '@qflow/checkers';
import { at, experiment, seconds } from '@qflow/core';
import {
  accusesOnlyByzantine,
  detectsByzantineNodes,
  effectsOnce,
  flowsComplete,
  quarantinedWithin,
  trueResults,
} from '../../checks/index.ts';
import { falseResults } from '../../faults/false-results.ts';
import { flows } from '../../workloads/flows.ts';

export const incorrectResults = experiment({
  name: 'byzantine/incorrect-results',
  question: 'Can as many Byzantine nodes as the cluster tolerates pass off a false result when they agree on it?',
  expectation:
    'Only true results take effect. The Byzantine nodes are quarantined, and every flow completes within five seconds.',
  about: 'quorum',

  cluster: { nodes: 7 },
  needsEveryVictim: true,
  // As many as seven nodes with their workers carry on two cores: a backlog would say nothing about Byzantine nodes.
  workload: flows({ ratePerSecond: 6, timeoutMs: seconds(5) }),
  baselineMs: seconds(2),
  harmMs: seconds(5.5),
  injectsOnce: true,
  timeline: [
    at(seconds(0.3), falseResults({ nodes: { role: 'any', count: 'tolerance' }, share: 0.8 }), {
      lastsMs: seconds(4.5),
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    trueResults(),
    effectsOnce(),
    detectsByzantineNodes(),
    accusesOnlyByzantine(),
    quarantinedWithin({ withinMs: seconds(3) }),
    exactlyOnce(),
    agreement(),
    consistentVotes(),
    flowsComplete({ withinMs: seconds(5) }),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 20, phase: 'harm' }),
  ],
});
