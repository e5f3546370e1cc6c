import { causalOrder, completedOperations, deliveredToAll, recovered } from '@qflow/checkers';
import { at, experiment, inTurn, restart, seconds } from '@qflow/core';
import { asRead, broadcast, carriesLittle, deliveredInTime, messageFault } from '@qflow/plugin';

export const gossipReliability = experiment({
  name: 'distributed/gossip-reliability',
  question: 'Does what a node publishes reach the other nodes soon while messages are lost and nodes restart?',
  expectation:
    'Two seconds later 99 % of the running nodes have it. In the end all have it, and the links carry it a few times at most.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: broadcast({ ratePerSecond: 50, readShare: 0.6, payloadBytes: 200 }),
  baselineMs: seconds(1),
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.2), messageFault({ nodes: 'all', what: 'loss', share: 0.1 }), { lastsMs: seconds(7.5) }),
    ...inTurn({ fromMs: seconds(1.5), everyMs: seconds(1.5), times: 4 }, (atMs) =>
      at(atMs, restart({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.1) }),
    ),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    deliveredInTime({ withinMs: seconds(2), share: 0.99 }),
    carriesLittle({ copies: 40 }),
    asRead(causalOrder(), { alsoLost: true }),
    asRead(deliveredToAll()),
    recovered({ withinMs: seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
