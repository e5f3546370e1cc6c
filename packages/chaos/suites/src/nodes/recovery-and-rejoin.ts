import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, register, restart, seconds } from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

/**
 * Makes the cluster depend on the votes of restarted nodes. Of three nodes, n3 is down while n1 leads and n2 votes for its writes. Then n1 dies
 * for good, n2 restarts, and n3 returns. The two serve only if both are full members again, and they have the writes only if n2 kept its votes.
 */
export const recoveryAndRejoin = experiment({
  name: 'nodes/recovery-and-rejoin',
  question: 'Does a killed node come back as a full member that stands by the votes it has cast?',
  expectation: 'Restarted nodes form a quorum without the former leader, and have every write that they voted for.',
  about: 'quorum',

  cluster: { nodes: 7 },
  beyondTolerance: { nodes: 7, why: 'only restarted nodes may be left to remember the last writes' },
  workload: register({ keys: 12, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(6),
  timeline: [
    at(seconds(0.3), crash({ nodes: { role: 'follower', count: 'tolerance' } }), { lastsMs: seconds(2.7) }),
    at(seconds(2.8), crash({ nodes: 'leader' })),
    at(seconds(3), restart({ nodes: { role: 'any', count: 'tolerance' } }), { lastsMs: 100, awaitsFailover: true }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
