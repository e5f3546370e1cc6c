import { completedOperations, recovered } from '@qflow/checkers';
import { at, broadcast, crash, experiment, seconds } from '@qflow/core';
import { clocksFollowCauses } from '../checks/clocks-follow-causes.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

export const vectorClocks = experiment({
  name: 'distributed/vector-clocks',
  question: 'Do the clocks of events still tell which event came first after nodes were restarted?',
  expectation: 'The clock of each event is later than those of all that its publisher had seen.',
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
    clocksFollowCauses(),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],

  fittedTo: ({ name, promises }) =>
    promises?.logicalClocks === true
      ? {}
      : { notPromised: `Target "${name}" shows no logical clock of its events.`, missingKey: 'promises.logicalClocks' },
});
