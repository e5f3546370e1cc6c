import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, relapse, seconds } from '@qflow/core';
import { resumesSync, votesAgain } from '@qflow/plugin';
import { registerSafety } from '../register-safety.ts';

const anyNode = { role: 'any', count: 1 } as const;

export const failureDuringStateSync = experiment({
  name: 'nodes/failure-during-state-sync',
  question: 'Does a node recover from a lost disk when it is killed again and again while it fetches the state?',
  expectation: 'It resumes where it died, reaches the state of the others, and votes again within ten seconds.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(8),
  timeline: [
    // There is little to fetch so early: more than a chunk a life may be more than there is.
    at(seconds(1), relapse({ nodes: anyNode, event: 'chunk', nth: 1, times: 3 }), {
      label: 'wiped',
      lastsMs: seconds(0.5),
    }),
    // The same one: another that has lost its votes while this one may not vote yet would be one more than f.
    at(seconds(5.5), relapse({ nodes: { sameAs: 'wiped' }, event: 'chunk', nth: 2, times: 2 }), {
      lastsMs: seconds(0.5),
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    // The nodes also agree on the state that one has put together: its root is in the event.
    ...registerSafety(),
    votesAgain(),
    resumesSync(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
