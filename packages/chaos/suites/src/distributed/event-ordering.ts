import { completedOperations, recovered } from '@qflow/checkers';
import { at, broadcast, experiment, latency, packetLoss, partition, seconds } from '@qflow/core';
import { eventsArrive, eventsInOrder, type Promising } from '../loads.ts';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

const checksFor = (target: Promising) => [
  ...eventsInOrder(target),
  ...eventsArrive(target),
  recovered({ withinMs: seconds(5) }),
  completedOperations({ atLeast: 100, phase: 'harm' }),
];

export const eventOrdering = experiment({
  name: 'distributed/event-ordering',
  question: 'Does every node deliver a cause before its effects when links delay, reorder and cut off messages?',
  expectation: 'Every node delivers every event in the promised order, and misses none.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: broadcast({ ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(5.2),
  timeline: [
    // A message that is sent again arrives after later ones of other links.
    at(seconds(0.2), packetLoss({ nodes: 'all', share: 0.1 }), { lastsMs: seconds(1.2) }),
    at(seconds(1.8), latency({ ...anyNode, delayMs: 40, jitterMs: 30 }), { lastsMs: seconds(1) }),
    at(seconds(3.2), partition({ ...anyNode, shape: 'aside' }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: checksFor({ name: 'any', workloads: [] }),

  fittedTo: (target) =>
    eventsInOrder(target).length > 0
      ? { checks: checksFor(target) }
      : { notPromised: `Target "${target.name}" promises no order of events.`, missingKey: 'promises.broadcast: fifo' },
});
