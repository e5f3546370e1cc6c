import { causalOrder, completedOperations, deliveredToAll, recovered } from '@qflow/checkers';
import { at, experiment, latency, partition, seconds } from '@qflow/core';
import { asRead, broadcast, messageFault } from '@qflow/plugin';

const anyNode = { nodes: { role: 'any', count: 1 } } as const;

export const eventOrdering = experiment({
  name: 'distributed/event-ordering',
  question: 'Does every node deliver a cause before its effects when links delay, reorder and cut off messages?',
  expectation: 'Every node delivers every event once, after all that its publisher had seen, and misses none.',
  about: 'peers',

  cluster: { nodes: 4 },
  workload: broadcast({ ratePerSecond: 60 }),
  baselineMs: seconds(1),
  harmMs: seconds(5.2),
  timeline: [
    at(seconds(0.2), messageFault({ nodes: 'all', what: 'reordering', share: 0.3, byMs: 80 }), {
      lastsMs: seconds(1.2),
    }),
    at(seconds(1.8), latency({ ...anyNode, delayMs: 40, jitterMs: 30 }), { lastsMs: seconds(1) }),
    at(seconds(3.2), partition({ ...anyNode, shape: 'aside' }), { lastsMs: seconds(1.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    asRead(causalOrder(), { alsoLost: true }),
    asRead(deliveredToAll()),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
