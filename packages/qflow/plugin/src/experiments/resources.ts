import { agreement, completedOperations, consistentVotes, exactlyOnce, linearizable, recovered } from '@qflow/checkers';
import { at, bandwidth, blocks, fullDisk, littleMemory, register, seconds, slow, wipe } from '@qflow/core';
import { blocksTrue, degradesAtMost, nodesSurvive, registerSafety } from '@qflow/suites';
import {
  consensusNotStarved,
  effectsOnce,
  endsAtLimits,
  flowsComplete,
  flowsEnd,
  peersComeBack,
  queuesBounded,
  shedsInTime,
  silentWhileFull,
  stepsBounded,
  stepsStepBack,
  votesAgain,
  warnsFirst,
} from '../checks/index.ts';
import { busySteps } from '../faults/busy-steps.ts';
import { runawaySteps } from '../faults/runaway-steps.ts';
import { flows } from '../workloads/flows.ts';
import type { AdditionsByName } from './additions.ts';
import { slowSandbox } from './slow-sandbox.ts';

const anyNode = { role: 'any', count: 1 } as const;
const serves = (atLeast: number) => [
  recovered({ withinMs: seconds(3) }),
  completedOperations({ atLeast, phase: 'harm' }),
];

export const ofResources: AdditionsByName = {
  'resources/memory-exhaustion': () => ({ alsoChecks: [shedsInTime()] }),

  'resources/descriptor-exhaustion': () => ({ alsoChecks: [votesAgain()] }),

  'resources/connection-pool-exhaustion': ({ timeline: [crowded, reset] }) => ({
    timeline: [crowded!, { ...reset!, judgedBy: ['peers-come-back'] }],
    alsoChecks: [peersComeBack({ withinMs: 2_000 })],
  }),

  'resources/cpu-exhaustion': () => ({
    question: 'Do steps that take all processor time delay the nodes that vote and answer?',
    expectation:
      'Nodes run steps with less right to the processor. Blocks go on becoming final, and answers take little longer than before.',
    cluster: { nodes: 4 },
    workload: register({ keys: 3, ratePerSecond: 20, timeoutMs: 5_000 }),
    harmMs: seconds(5),
    timeline: [at(seconds(0.3), busySteps({ nodes: 'all', ratePerSecond: 40 }), { lastsMs: seconds(3) })],
    recovery: { withinMs: seconds(10) },
    checks: [
      agreement(),
      consistentVotes(),
      linearizable({ budget: { steps: 10e6 } }),
      stepsStepBack(),
      consensusNotStarved({ withinMs: 1_000, under: 'busy steps' }),
      degradesAtMost({ factor: 15, baselineAtLeastMs: 80 }),
      ...serves(30),
    ],
  }),

  'resources/storage-exhaustion': () => ({
    expectation:
      'It reports the full disk, and neither votes nor answers until there is space. Then it goes on, and nothing is lost.',
    about: undefined,
    workload: register({ keys: 3, ratePerSecond: 40 }),
    harmMs: seconds(5),
    timeline: [
      at(seconds(0.2), fullDisk({ nodes: anyNode }), { lastsMs: seconds(0.5) }),
      at(seconds(2.4), fullDisk({ nodes: { role: 'any', count: 'tolerance' } }), { lastsMs: seconds(0.8) }),
    ],
    checks: [...registerSafety(), silentWhileFull(), votesAgain(), ...serves(50)],
    answeredBy: undefined,
  }),

  'resources/bandwidth-exhaustion': () => ({
    question: 'Can nodes still agree while they copy the blocks of a lost disk over narrow links?',
    expectation:
      'Blocks of the ledger become final at least every two seconds. Queues stay bounded, and all copies come back.',
    workload: blocks({
      blocks: 30,
      blockBytes: 512 * 1024,
      ratePerSecond: 10,
      register: { keys: 2, ratePerSecond: 15, timeoutMs: 4_000 },
    }),
    baselineMs: seconds(4),
    timeline: [
      // A block of content takes more than a second.
      at(seconds(0.2), bandwidth({ nodes: 'all', bytesPerSecond: 400_000 }), { lastsMs: seconds(8.5) }),
      // Away for so long that the others copy its blocks among themselves, over the links that a quorum needs.
      at(seconds(0.8), wipe({ nodes: anyNode }), { lastsMs: seconds(3.5) }),
    ],
    checks: [
      consensusNotStarved({ withinMs: seconds(2), under: 'narrow links' }),
      queuesBounded({ withinBytes: 1024 * 1024 }),
      blocksTrue(),
      ...registerSafety(),
      recovered({ withinMs: seconds(10), after: ['healed'] }),
      completedOperations({ atLeast: 10, phase: 'harm' }),
    ],
    answeredBy: ['consensus-not-starved', 'blocks-true'],
  }),

  'resources/thread-pool-exhaustion': () => ({
    question: 'Do endless steps of one owner delay the flows of others?',
    expectation:
      'Nodes limit the workers of each owner and end every endless step. The other flows complete within five seconds.',
    cluster: { nodes: 4, conditions: slowSandbox },
    workload: flows({ ratePerSecond: 8 }),
    timeline: [
      at(seconds(0.3), runawaySteps({ nodes: 'all', does: ['never-ends'], ratePerSecond: 60 }), {
        lastsMs: seconds(3),
      }),
    ],
    checks: [
      agreement(),
      consistentVotes(),
      exactlyOnce(),
      effectsOnce(),
      stepsBounded({ within: 48 }),
      endsAtLimits(),
      flowsEnd({ share: 0.75, overtakenBy: 15 }),
      flowsComplete({ withinMs: seconds(5) }),
      ...serves(20),
    ],
    answeredBy: undefined,
  }),

  'resources/gradual-degradation'() {
    const same = { sameAs: 'degrading' } as const;
    return {
      question: 'Does a node that slowly runs out of everything say so before it fails anybody?',
      expectation:
        'It reports that it is degraded, and why, before it refuses work. Others take that work, and the node lives.',
      about: undefined,
      workload: register({ keys: 3, ratePerSecond: 20, valueBytes: 8_000, timeoutMs: 5_000 }),
      baselineMs: seconds(1),
      harmMs: seconds(8),
      timeline: [
        at(seconds(0.2), littleMemory({ nodes: anyNode, megabytes: 30 }), { label: 'degrading' }),
        at(seconds(2.5), slow({ nodes: same, stoppedShare: [0.2, 0.4] }), { lastsMs: seconds(1) }),
        at(seconds(5), littleMemory({ nodes: same, megabytes: 12 })),
      ],
      takes: { memoryMegabytes: 500 },
      checks: [...registerSafety(), nodesSurvive(), warnsFirst(), ...serves(30)],
      answeredBy: ['warns-first'],
    };
  },
};
