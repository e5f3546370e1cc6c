import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, seconds, slow, slowDisk } from '@qflow/core';
import { degradesAtMost } from '../checks/degrades-at-most.ts';
import { registerSafety } from '../register-safety.ts';

/** Each is far longer than a sync of a sound disk. A node stands still in it, and has several to do for every block. */
const slowSyncs = { syncMs: [20, 100] } as const;
/** Stalls longer than the timeout for a leader, and short enough that no connection breaks. */
const stalls = { everyMs: 1_000, stoppedShare: [0.7, 0.9] } as const;

export const partialFailure = experiment({
  name: 'nodes/partial-failure',
  question: 'Does one slow node slow down all the others?',
  expectation: '99 of 100 operations at the others take at most fifteen times as long.',
  about: 'peers',

  cluster: { nodes: 4, isFixed: true },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(8.3),
  timeline: [
    at(seconds(0.3), slow({ nodes: { role: 'follower', count: 1 }, ...stalls }), { lastsMs: seconds(2) }),
    at(seconds(2.9), slow({ nodes: 'leader', ...stalls }), { lastsMs: seconds(2) }),
    at(seconds(5.3), slowDisk({ nodes: { role: 'follower', count: 1 }, ...slowSyncs }), {
      lastsMs: seconds(2.5),
      ifPossible: true,
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    degradesAtMost({ factor: 15, baselineAtLeastMs: 80 }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes', 'degrades-at-most'],
});
