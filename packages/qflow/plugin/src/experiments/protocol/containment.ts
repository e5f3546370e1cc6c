import { agreement, completedOperations, consistentVotes, recovered } from '@qflow/checkers';
import { at, experiment, seconds } from '@qflow/core';
import { degradesAtMost } from '@qflow/suites';
import {
  accusesOnlyByzantine,
  detectsByzantineNodes,
  effectsOnce,
  flowsComplete,
  quarantinedWithin,
  quarantineHolds,
  trueResults,
} from '../../checks/index.ts';
import { falseResults } from '../../faults/false-results.ts';
import { flood } from '../../faults/flood.ts';
import { flows } from '../../workloads/flows.ts';

export const containment = experiment({
  name: 'byzantine/containment',
  question: 'Do the others keep out nodes that lie together in every way they can?',
  expectation:
    'Each Byzantine node is in quarantine within three seconds, and no honest node ever is. Flows take little longer than before.',
  about: 'quorum',

  cluster: { nodes: 7 },
  // As many flows as seven nodes with their workers carry on two cores, and enough of all to compare the slowest.
  workload: flows({ ratePerSecond: 12, mix: { start: 1, read: 2 }, timeoutMs: seconds(5) }),
  baselineMs: seconds(3),
  harmMs: seconds(15),
  injectsOnce: true,
  timeline: [
    at(seconds(0.3), falseResults({ nodes: { role: 'any', count: 'tolerance' }, share: 0.8, equivocate: 0.6 }), {
      lastsMs: seconds(12),
      label: 'liars',
    }),
    at(seconds(0.5), flood({ nodes: { sameAs: 'liars' }, way: 'from', bytesPerSecond: 500_000 }), {
      lastsMs: seconds(10),
      ifPossible: true,
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    quarantinedWithin({ withinMs: seconds(3) }),
    quarantineHolds(),
    accusesOnlyByzantine(),
    detectsByzantineNodes(),
    trueResults(),
    effectsOnce(),
    agreement(),
    consistentVotes(),
    degradesAtMost({ factor: 10, baselineAtLeastMs: 200 }),
    flowsComplete({ withinMs: seconds(5) }),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 40, phase: 'harm' }),
  ],
});
