import { completedOperations, recovered } from '@qflow/checkers';
import { experiment, partition, register, seconds, when } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

const proposer = partition({ nodes: 'leader' });
const voter = partition({ nodes: { role: 'follower', count: 1 } });
/** Longer than the timeout of the others with the leader, who give the view up, and then hear of it after all. */
const lastsMs = seconds(1.2);

export const partitionDuringConsensus = experiment({
  name: 'network/partition-during-consensus',
  question: 'Does it matter at which step of the consensus the network fails?',
  expectation: 'No height ever gets two final blocks, also when the cut-off node returns after the others went on.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(13),
  timeline: [
    when('proposal-half-sent', proposer, { afterMs: seconds(0.2), lastsMs }),
    when('certificate', proposer, { where: { kind: 'notarize' }, afterMs: seconds(2.7), lastsMs }),
    when('vote', voter, { where: { kind: 'notarize' }, afterMs: seconds(5.2), lastsMs }),
    when('vote', proposer, { where: { kind: 'finalize' }, afterMs: seconds(7.7), lastsMs }),
    when('finalized', proposer, { afterMs: seconds(10.2), lastsMs }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
