import { agreement, completedOperations, consistentVotes, fencing, linearizable, recovered } from '@qflow/checkers';
import { at, experiment, partition, pause, seconds, skewClock } from '@qflow/core';
import { guardedRegister, locks, locksAnswer, locksComeFree } from '@qflow/plugin';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

export const locksExperiment = experiment({
  name: 'distributed/locks',
  question: 'Does a lock exclude a holder that stands still, loses its lease, and then writes on?',
  expectation:
    'The cluster refuses the late holder. Holders write one after the other, no lock is lost with its holder, and tokens only grow.',

  cluster: { nodes: 4 },
  workload: locks({ locks: 12, leaseMs: 150, late: 0.4, standsStillMs: 500, ratePerSecond: 30, asks: 0.5 }),
  baselineMs: seconds(1),
  harmMs: seconds(5),
  timeline: [
    at(seconds(0.3), pause(anyNode), { lastsMs: seconds(0.8) }),
    at(seconds(1.7), skewClock({ ...anyNode, aheadMs: 3_600_000, rate: 3 }), { lastsMs: seconds(0.8) }),
    at(seconds(3.1), partition({ nodes: 'leader', shape: 'aside' }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    fencing(),
    linearizable({ model: guardedRegister() }),
    locksAnswer(),
    locksComeFree({ withinMs: seconds(5) }),
    agreement(),
    consistentVotes(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 40, phase: 'harm' }),
  ],
});
