import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, partition, register, seconds } from '@qflow/core';
import { availableFor } from '../checks/available-for.ts';
import { registerSafety } from '../register-safety.ts';

export const intermittentConnectivity = experiment({
  name: 'network/intermittent-connectivity',
  question: 'Does the cluster lose or repeat requests when its links fail and return faster than anybody notices?',
  expectation: 'It serves at least half of the requests, carries out each once, and loses no acknowledged write.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: register({ keys: 3, ratePerSecond: 50 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(11),
  timeline: [
    at(
      seconds(0.5),
      partition({ nodes: { role: 'any', count: 'tolerance' }, shape: 'aside', flapping: { cutMs: 500, wholeMs: 300 } }),
      { lastsMs: seconds(4) },
    ),
    // Each still has a quorum in its reach, another one all the time.
    at(seconds(6), partition({ nodes: 'all', shape: 'ring', flapping: { cutMs: 300, wholeMs: 200 } }), {
      lastsMs: seconds(4),
      ifPossible: true,
    }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    availableFor({ share: 0.5, phase: 'harm' }),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
