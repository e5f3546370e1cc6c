import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, resetLinks, restart, seconds, stallLinks } from '@qflow/core';
import { noLeak } from '../checks/no-leak.ts';
import { loadInPlaceOf } from '../loads.ts';
import { registerSafety } from '../register-safety.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const serves = [recovered({ withinMs: seconds(5) }), completedOperations({ atLeast: 50, phase: 'harm' })];

export const libp2pResilience = experiment({
  name: 'distributed/libp2p-resilience',
  question: 'Do nodes find each other again when connections break, fall silent, or end with their peers?',
  expectation: 'All connections come back, and the cluster serves meanwhile.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1),
  harmMs: seconds(9),
  timeline: [
    // First, while all links are up.
    at(seconds(0.2), stallLinks(anyNode), { lastsMs: seconds(5.3), outlastsFailover: true }),
    at(seconds(6.7), resetLinks(anyNode), { lastsMs: seconds(0.4) }),
    at(seconds(7.7), restart(anyNode), { lastsMs: seconds(0.1) }),
    at(seconds(8.5), restart(anyNode), { lastsMs: seconds(0.1) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [noLeak(), ...registerSafety(), ...serves],
  answeredBy: ['linearizable', 'no-lost-writes'],

  fittedTo(target) {
    const load = loadInPlaceOf('register', target);
    return load === undefined ? {} : { ...load, checks: [noLeak(), ...load.checks, ...serves] };
  },
});
