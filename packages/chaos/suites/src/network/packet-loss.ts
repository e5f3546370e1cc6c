import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, packetLoss, register, seconds } from '@qflow/core';
import { messageFault } from '@qflow/plugin';
import { availableFor } from '../checks/available-for.ts';
import { registerSafety } from '../register-safety.ts';

const lossLastsMs = seconds(3);

export const packetLossExperiment = experiment({
  name: 'network/packet-loss',
  question: 'Does the cluster stay correct when its network loses more and more of its packets?',
  expectation: 'It becomes slower and stays correct: it serves over half of the requests, and carries out each once.',
  about: 'peers',

  cluster: { nodes: 7 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(19),
  timeline: [
    // What no stream does: above the transport each message still has to take effect once. First, since lost packets hold up a
    // stream for as long again as they were lost.
    at(seconds(0.3), messageFault({ nodes: 'all', what: 'duplication', share: 0.3 }), {
      lastsMs: seconds(3),
      ifPossible: true,
    }),
    at(seconds(0.5), messageFault({ nodes: 'all', what: 'reordering', share: 0.3, byMs: 30 }), {
      lastsMs: seconds(3),
      ifPossible: true,
    }),
    at(seconds(0.7), messageFault({ nodes: 'all', what: 'loss', share: 0.05 }), {
      lastsMs: seconds(3),
      ifPossible: true,
    }),
    at(seconds(4.5), packetLoss({ nodes: 'all', share: 0.02 }), { lastsMs: lossLastsMs }),
    at(seconds(9), packetLoss({ nodes: 'all', share: 0.1 }), { lastsMs: lossLastsMs }),
    at(seconds(14.5), packetLoss({ nodes: 'all', share: 0.3 }), { lastsMs: lossLastsMs }),
  ],
  recovery: { withinMs: seconds(15) },
  checks: [
    ...registerSafety(),
    availableFor({ share: 0.5, phase: 'harm' }),
    // TCP doubles its wait with each loss: a packet that was lost to the last comes as much later as the loss lasted.
    recovered({ withinMs: lossLastsMs + seconds(5) }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
  answeredBy: ['linearizable', 'no-lost-writes'],
});
