import { recovered } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
import { refusesWithoutQuorum } from '../checks/refuses-without-quorum.ts';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

/** Of seven nodes. */
const tolerance = 2;

export const cascadingFailures = experiment({
  name: 'nodes/cascading-failures',
  question: 'What does the cluster do when nodes die one after another, and each leaves its clients to the next?',
  expectation:
    'It survives two deaths within three seconds. Without a quorum it confirms nothing. Once all nodes are back, nothing is lost.',
  about: 'peers',

  cluster: { nodes: 7 },
  beyondTolerance: {
    nodes: 7,
    why: 'what a cluster does without a quorum, and after the death of all, is the question',
  },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(5),
  timeline: [
    at(seconds(0.3), crash({ nodes: { role: 'any', count: 1 } }), { label: 'first', awaitsFailover: true }),
    // Clients turn to the next node: its load is twice, then three times what it was.
    at(seconds(1.5), crash({ nodes: { nextTo: 'first' } }), { label: 'second' }),
    at(seconds(2.7), crash({ nodes: { nextTo: 'second' } }), { label: 'third' }),
    at(seconds(3.9), crash({ nodes: { role: 'any', count: { allBut: 3 } } }), { label: 'all', ifPossible: true }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    servesWithinTolerance({ tolerance, withinMs: seconds(3) }),
    refusesWithoutQuorum({ tolerance }),
    recovered({ withinMs: seconds(3), after: ['healed'] }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
