import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, packetLoss, register, seconds } from '@qflow/core';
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
  harmMs: seconds(15),
  timeline: [
    at(seconds(0.5), packetLoss({ nodes: 'all', share: 0.02 }), { lastsMs: lossLastsMs }),
    at(seconds(5), packetLoss({ nodes: 'all', share: 0.1 }), { lastsMs: lossLastsMs }),
    at(seconds(10.5), packetLoss({ nodes: 'all', share: 0.3 }), { lastsMs: lossLastsMs }),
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
