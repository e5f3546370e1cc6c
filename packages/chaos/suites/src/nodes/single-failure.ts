import { completedOperations, recovered } from '@qflow/checkers';
import { at, crash, experiment, inTurn, register, seconds } from '@qflow/core';
import { loadInPlaceOf } from '../loads.ts';
import { registerSafety } from '../register-safety.ts';

const serves = [recovered({ withinMs: seconds(3) }), completedOperations({ atLeast: 20, phase: 'harm' })];

export const singleFailure = experiment({
  name: 'nodes/single-failure',
  question: 'Does the work go on, and is none of it lost, when any one node is killed?',
  expectation: 'The other nodes serve within three seconds, and all that was acknowledged is there in the end.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(7),
  timeline: [
    at(seconds(0.3), crash({ nodes: 'leader' }), { lastsMs: seconds(1), awaitsFailover: true }),
    ...inTurn({ fromMs: seconds(2.5), everyMs: seconds(2.2), times: 2 }, (atMs) =>
      at(atMs, crash({ nodes: { role: 'follower', count: 1 } }), { lastsMs: seconds(1), awaitsFailover: true }),
    ),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [...registerSafety(), ...serves],
  answeredBy: ['linearizable', 'no-lost-writes'],

  fittedTo(target) {
    const load = loadInPlaceOf('register', target);
    return load === undefined ? {} : { ...load, checks: [...load.checks, ...serves] };
  },
});
