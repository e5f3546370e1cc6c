import { at, seconds, withhold } from '@qflow/core';
import { byzantineExperiment } from '../byzantine-parts.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';

export const stalling = byzantineExperiment({
  name: 'byzantine/stalling',
  question: 'Can a node delay the others by keeping back the messages that they wait for?',
  expectation: 'They go on without it within three seconds, and accuse nobody.',
  answeredBy: ['serves-within-tolerance'],
  needsNoChain: true,

  of: ({ byzantine: nodes, few, rest, stepMs, tolerance }) => ({
    harmMs: 2 * stepMs + seconds(3),
    timeline: [
      at(300, withhold({ nodes }), { lastsMs: stepMs + 500 }),
      at(stepMs + seconds(2), withhold({ nodes, peers: few }), { lastsMs: stepMs + 500 }),
      at(stepMs + seconds(2), withhold({ nodes, peers: rest, delayMs: 800 }), { lastsMs: stepMs + 500 }),
    ],
    ownChecks: [servesWithinTolerance({ tolerance, withinMs: seconds(3) })],
  }),
});
