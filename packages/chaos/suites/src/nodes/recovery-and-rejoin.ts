import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, damageLog, experiment, register, restart, seconds, when } from '@qflow/core';
import { neverUsesDamage, syncsBySnapshot, votesAgain } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

const anyNode = { role: 'any', count: 1 } as const;

export const recoveryAndRejoin = experiment({
  name: 'nodes/recovery-and-rejoin',
  question: 'Does a killed node come back as a full member that stands by the votes it has cast?',
  expectation:
    'It catches up and votes again within ten seconds, also after its log was damaged. It never uses damaged data.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1),
  harmMs: seconds(7.8),
  timeline: [
    // Long enough for two snapshots on a slow machine, too: then the blocks that it missed are gone.
    at(seconds(0.5), crash({ nodes: anyNode }), { lastsMs: seconds(3) }),
    // Back within its own view: one that has forgotten its vote there would cast another.
    when('proposal-half-sent', restart({ nodes: 'leader' }), {
      afterMs: seconds(3.8),
      lastsMs: seconds(0.5),
      orAtOnce: true,
    }),
    when('proposal-half-sent', restart({ nodes: 'leader' }), {
      afterMs: seconds(4.8),
      lastsMs: seconds(0.5),
      orAtOnce: true,
    }),
    at(seconds(5.8), damageLog({ nodes: anyNode, how: 'tear' }), { lastsMs: seconds(0.4), ifPossible: true }),
    at(seconds(6.8), damageLog({ nodes: anyNode, how: 'flip' }), { lastsMs: seconds(0.4), ifPossible: true }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    votesAgain(),
    neverUsesDamage(),
    syncsBySnapshot(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes', 'consistent-votes', 'votes-again'],
});
