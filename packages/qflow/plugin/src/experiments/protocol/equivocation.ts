import {
  agreement,
  completedOperations,
  consistentVotes,
  linearizable,
  noLostWrites,
  recovered,
} from '@qflow/checkers';
import { at, experiment, register, seconds } from '@qflow/core';
import { accusesOnlyByzantine, detectsByzantineNodes, quarantinedWithin, quarantineHolds } from '../../checks/index.ts';
import { lie } from '../../faults/lie.ts';

/** Of the views, in each of which a third of the others hears one thing, a third another, and a third both. */
const twoFaced = { equivocate: 0.6 };

export const equivocation = experiment({
  name: 'byzantine/equivocation',
  question: 'Can a node that proposes different blocks to different peers make them disagree?',
  expectation:
    'The others agree and go on. Two contradictory signatures of the Byzantine node prove what it did, and put it into quarantine.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  injectsOnce: true,
  timeline: [
    // It goes on from quarantine, where it still votes.
    at(seconds(0.3), lie({ nodes: 'leader', ...twoFaced }), { lastsMs: seconds(5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    agreement(),
    consistentVotes(),
    detectsByzantineNodes(),
    accusesOnlyByzantine(),
    quarantinedWithin({ withinMs: seconds(3) }),
    quarantineHolds(),
    // Bounded, so that hundreds of unknown outcomes end in a verdict: undecided, if no other check decides.
    linearizable({ budget: { steps: 10e6 } }),
    noLostWrites(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
