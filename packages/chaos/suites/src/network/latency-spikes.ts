import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, latency, register, seconds } from '@qflow/core';
import { servesWithinTolerance } from '../checks/serves-within-tolerance.ts';
import { registerSafety } from '../register-safety.ts';

export const latencySpikes = experiment({
  name: 'network/latency-spikes',
  question: 'Does the cluster stop while its links delay every message by a quarter of a second?',
  expectation:
    'It serves something within eight seconds, even if that delay exceeds its leader timeout. Five seconds after the heal it serves again.',
  about: 'peers',

  cluster: { nodes: 4, isFixed: true },
  workload: register({ keys: 3, ratePerSecond: 30 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(17),
  timeline: [
    at(seconds(0.5), latency({ nodes: 'all', delayMs: 30, jitterMs: 60 }), { lastsMs: seconds(3) }),
    // A proposal and the votes for it take longer than a short leader timeout.
    at(seconds(5), latency({ nodes: 'all', delayMs: 210, jitterMs: 40 }), { lastsMs: seconds(11) }),
  ],
  recovery: { withinMs: seconds(15) },
  checks: [
    ...registerSafety(),
    servesWithinTolerance({ tolerance: 1, withinMs: seconds(8) }),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
