import {
  agreement,
  completedOperations,
  consistentVotes,
  linearizable,
  noLostWrites,
  recovered,
} from '@qflow/checkers';
import { at, experiment, pause, register, seconds } from '@qflow/core';
import { refusesWithoutQuorum } from '@qflow/suites';
import { accusesOnlyByzantine, certifiedByQuorum, detectsByzantineNodes } from '../../checks/index.ts';
import { lie } from '../../faults/lie.ts';

/** Of four nodes. */
const tolerance = 1;

export const thresholdSignatures = experiment({
  name: 'byzantine/threshold-signatures',
  question: 'What do the others do when one node spoils its share of their common signature, or gives none?',
  expectation:
    'Their combined signatures always hold, and they name the culprit. Without a quorum of shares they sign nothing.',
  about: 'quorum',

  cluster: { nodes: 4 },
  beyondTolerance: { nodes: 3, why: 'what two shares of three come to is part of the question' },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.3), lie({ nodes: { role: 'any', count: 1 }, spoil: 0.5, withhold: 0.1 }), { lastsMs: seconds(5) }),
    at(seconds(3), pause({ nodes: { role: 'any', count: 2 } }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    certifiedByQuorum({ quorum: 3 }),
    detectsByzantineNodes(),
    accusesOnlyByzantine(),
    refusesWithoutQuorum({ tolerance }),
    agreement(),
    consistentVotes(),
    // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
    linearizable({ budget: { steps: 10e6 } }),
    noLostWrites(),
    recovered({ withinMs: seconds(5), after: ['healed'], tolerance }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
