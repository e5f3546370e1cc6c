import { at, garble, latency, seconds } from '@qflow/core';
import { byzantineExperiment } from '../byzantine-parts.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';

export const byzantineBehaviour = byzantineExperiment({
  name: 'network/byzantine-behaviour',
  question: 'Can a node that alters, repeats and reorders its messages hide behind poor links?',
  expectation: 'The others take none of it for true, blame no honest node, and go on.',
  answeredBy: ['no-lost-writes', 'serves-within-tolerance'],
  needsNoChain: true,

  of: ({ byzantine: nodes, stepMs, tolerance }) => ({
    harmMs: 2 * stepMs + seconds(1),
    timeline: [
      at(200, latency({ nodes: 'all', delayMs: 15, jitterMs: 15 }), { lastsMs: 2 * stepMs }),
      at(seconds(2), garble({ nodes, share: 0.2 }), { lastsMs: stepMs + seconds(2) }),
    ],
    ownChecks: [servesWithinTolerance({ tolerance, withinMs: seconds(3) })],
  }),
});
