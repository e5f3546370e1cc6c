import { completedOperations, recovered } from '@qflow/checkers';
import { experiment, register, restart, seconds, when } from '@qflow/core';
import { suspectsLostLeaders, votesAgain } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

const proposer = restart({ nodes: 'leader' });
const voter = restart({ nodes: { role: 'follower', count: 1 } });
/** Back at once: one that has forgotten what it said would say something else in the same view. */
const lastsMs = seconds(0.1);

export const failureDuringConsensus = experiment({
  name: 'nodes/failure-during-consensus',
  question: 'Does it matter at which step of the consensus a proposer or a voter is killed?',
  expectation: 'At no step does a node contradict itself or another, and no final block is lost.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(7),
  timeline: [
    // Each stops itself at the very step: what it depends on is stored, and nothing of it is sent yet.
    when('proposed', proposer, { afterMs: seconds(0.2), lastsMs }),
    when('vote', voter, { where: { kind: 'notarize' }, afterMs: seconds(1.1), lastsMs }),
    when('proposal-half-sent', proposer, { afterMs: seconds(2), lastsMs }),
    when('certificate', proposer, { where: { kind: 'notarize' }, afterMs: seconds(2.9), lastsMs }),
    when('certificate', voter, { where: { kind: 'notarize' }, afterMs: seconds(3.8), lastsMs }),
    when('vote', voter, { where: { kind: 'finalize' }, afterMs: seconds(4.7), lastsMs }),
    when('finalized', proposer, { afterMs: seconds(5.6), lastsMs }),
    when('finalized', voter, { afterMs: seconds(6.5), lastsMs }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    votesAgain(),
    suspectsLostLeaders(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
