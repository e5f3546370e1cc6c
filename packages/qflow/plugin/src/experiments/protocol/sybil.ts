import { completedOperations, recovered } from '@qflow/checkers';
import { at, experiment, register, resetLinks, seconds } from '@qflow/core';
import { registerSafety } from '@qflow/suites';
import { onlySeatsCount, peersComeBack } from '../../checks/index.ts';
import { strangers } from '../../faults/strangers.ts';

export const sybil = experiment({
  name: 'byzantine/sybil',
  question: 'Can an attacker with sixty identities get a say in the cluster?',
  expectation: 'Only members count. They find each other again despite the unknown peers.',
  about: 'quorum',

  cluster: { nodes: 4 },
  workload: register({ keys: 3, ratePerSecond: 25, timeoutMs: 5_000 }),
  baselineMs: seconds(1),
  harmMs: seconds(8),
  timeline: [
    at(seconds(0.2), strangers({ nodes: 'all' }), { lastsMs: seconds(7) }),
    at(seconds(4), resetLinks({ nodes: { names: ['n3'] } }), { lastsMs: seconds(0.2) }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    onlySeatsCount(),
    peersComeBack({ withinMs: 2_000, under: 'strangers' }),
    ...registerSafety(),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 30, phase: 'harm' }),
  ],
  answeredBy: ['only-seats-count'],
});
