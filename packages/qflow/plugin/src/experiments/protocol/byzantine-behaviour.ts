import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, latency, packetLoss, register, seconds } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import { accusesOnlyByzantine, refusesTampered } from '../../checks/index.ts';
import { lie } from '../../faults/lie.ts';

/** Shares of the messages of a Byzantine node. */
const lies = { tamper: 0.2, replay: 0.2, reorder: 0.2, withhold: 0.05 };

export const byzantineBehaviour = experiment({
  name: 'network/byzantine-behaviour',
  question: 'Can a node that alters, repeats and reorders its messages hide behind poor links?',
  expectation: 'The others refuse what it alters, blame it and nobody else, and go on.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 40 }),
  baselineMs: seconds(1.5),
  harmMs: seconds(12),
  timeline: [
    at(seconds(0.2), latency({ nodes: 'all', delayMs: 15, jitterMs: 15 }), { lastsMs: seconds(10.5) }),
    at(seconds(0.6), packetLoss({ nodes: 'all', share: 0.02, retransmitMs: 100 }), { lastsMs: seconds(10) }),
    at(seconds(1.5), lie({ nodes: { role: 'any', count: 1 }, ...lies }), { lastsMs: seconds(3.5) }),
    at(seconds(6.5), lie({ nodes: 'leader', ...lies }), { lastsMs: seconds(3.5) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    refusesTampered(),
    accusesOnlyByzantine(),
    ...registerSafety(),
    recovered({ withinMs: seconds(5), after: ['healed'] }),
    completedOperations({ atLeast: 100, phase: 'harm' }),
  ],
});
