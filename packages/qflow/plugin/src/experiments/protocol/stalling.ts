import {
  agreement,
  completedOperations,
  consistentVotes,
  linearizable,
  noLostWrites,
  recovered,
} from '@qflow/checkers';
import { at, experiment, register, seconds } from '@qflow/core';
import { servesWithinTolerance } from '@qflow/suites';
import { accusesOnlyByzantine, certifiesWithoutStallers, routedAround } from '../../checks/index.ts';
import { lie } from '../../faults/lie.ts';

/** It tells some what it keeps from others, its proposals too, and half of the rest in drips. */
const selective = { withhold: 0.5, reorder: 0.5, reorderByMs: 800 };

export const stalling = experiment({
  name: 'byzantine/stalling',
  question: 'Can a node delay the others by keeping back the messages that they wait for?',
  expectation: 'They go on without it within three seconds, skip it as a leader, and accuse nobody.',
  about: 'quorum',

  cluster: { nodes: 4, isFixed: true },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(7.5),
  timeline: [
    at(seconds(0.3), lie({ nodes: 'leader', withhold: 1 }), { lastsMs: seconds(3) }),
    at(seconds(4), lie({ nodes: { role: 'any', count: 1 }, ...selective }), { lastsMs: seconds(3) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    certifiesWithoutStallers({ quorum: 3 }),
    servesWithinTolerance({ tolerance: 1, withinMs: seconds(3) }),
    routedAround({ fault: 'lie', atLeast: 1 }),
    accusesOnlyByzantine({ isQuiet: true }),
    agreement(),
    consistentVotes(),
    // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
    linearizable({ budget: { steps: 10e6 } }),
    noLostWrites(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
