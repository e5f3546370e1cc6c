import { completedOperations, recovered } from '@qflow/checkers';
import { at, broadcast, experiment, inTurn, packetLoss, restart, seconds } from '@qflow/core';
import { deliveredInTime } from '../checks/delivered-in-time.ts';
import { eventsArrive, type Promising } from '../loads.ts';

const WITHIN_MS = seconds(2);

/** The loss lasts beyond the promised time, so that reads can still show whether an event came within it. */
function heldTo(target: Promising) {
  const withinMs = target.promises?.withinMs ?? WITHIN_MS;
  return {
    harmMs: seconds(6) + withinMs,
    timeline: [
      at(seconds(0.2), packetLoss({ nodes: 'all', share: 0.1 }), { lastsMs: seconds(5.5) + withinMs }),
      ...inTurn({ fromMs: seconds(1.5), everyMs: seconds(1.5), times: 4 }, (atMs) =>
        at(atMs, restart({ nodes: { role: 'any', count: 1 } }), { lastsMs: seconds(0.1) }),
      ),
    ],
    checks: [
      deliveredInTime({ withinMs, share: 0.99 }),
      ...eventsArrive(target),
      recovered({ withinMs: seconds(5) }),
      completedOperations({ atLeast: 100, phase: 'harm' }),
    ],
  };
}

export const gossipReliability = experiment({
  name: 'distributed/gossip-reliability',
  question: 'Does what a node publishes reach the other nodes soon while messages are lost and nodes restart?',
  expectation:
    'In the promised time 99 % of the running nodes have it. Unless the broadcast is best-effort, all have it in the end.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: broadcast({ ratePerSecond: 50, readShare: 0.6 }),
  baselineMs: seconds(1),
  ...heldTo({ name: 'any', workloads: [] }),
  recovery: { withinMs: seconds(10) },
  fittedTo: heldTo,
});
