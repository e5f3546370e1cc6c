import { completedOperations, recovered } from '@qflow/checkers';
import {
  at,
  bandwidth,
  crash,
  damageLog,
  experiment,
  latency,
  packetLoss,
  partition,
  pause,
  register,
  resetLinks,
  restart,
  seconds,
  skewClock,
  slow,
  slowDisk,
  stallLinks,
  terminate,
  wipe,
} from '@qflow/core';
import { registerSafety } from '../register-safety.ts';

const nodes = { role: 'any', count: 1 } as const;

/** One of each kind that every environment can do, but for those that take a while. */
const faults = [
  crash({ nodes }),
  terminate({ nodes }),
  restart({ nodes }),
  pause({ nodes }),
  slow({ nodes }),
  slowDisk({ nodes }),
  damageLog({ nodes, how: 'tear' }),
  wipe({ nodes }),
  skewClock({ nodes, aheadMs: 3_600_000, rate: 2 }),
  partition({ nodes }),
  resetLinks({ nodes }),
  stallLinks({ nodes }),
  latency({ nodes: 'all', delayMs: 20, jitterMs: 10 }),
  packetLoss({ nodes: 'all', share: 0.1, retransmitMs: 50 }),
  bandwidth({ nodes: 'all', bytesPerSecond: 500_000 }),
];

/** Peers notice these only by a timeout. */
const silencing = ['pause', 'partition', 'stall-links'];

export const stateConsistency = experiment({
  name: 'distributed/state-consistency',
  question: 'Do all nodes show the same state, whatever fails and whatever had failed before?',
  expectation: 'Many kinds of fault follow each other in any order. Every read returns the latest write.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: register({ keys: 2, ratePerSecond: 80, mix: { read: 6, write: 3, cas: 1 } }),
  baselineMs: seconds(1),
  harmMs: 200 + 600 * faults.length,
  order: 'drawn',
  timeline: faults.map((fault, place) =>
    at(200 + 600 * place, fault, {
      lastsMs: 250,
      ifPossible: true,
      ...(silencing.includes(fault.name) && { outlastsFailover: true }),
    }),
  ),
  recovery: { withinMs: seconds(10) },
  checks: [
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
