import { causalOrder, completedOperations, deliveredToAll, recovered } from '@qflow/checkers';
import { at, crash, experiment, seconds } from '@qflow/core';
import { asRead, broadcast, clocksMatchCauses } from '@qflow/plugin';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

export const vectorClocks = experiment({
  name: 'distributed/vector-clocks',
  question: 'Do the clocks of events still tell which event came first after nodes were restarted?',
  expectation: 'Each clock counts exactly what the publisher of its event had seen, and no clock ever goes back.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: broadcast({ ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(4.5),
  timeline: [
    at(seconds(0.2), crash(anyNode), { lastsMs: seconds(0.5) }),
    at(seconds(1.6), crash(anyNode), { lastsMs: seconds(0.5) }),
    at(seconds(3), crash(anyNode), { lastsMs: seconds(0.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    clocksMatchCauses(),
    asRead(causalOrder(), { alsoLost: true }),
    asRead(deliveredToAll()),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
