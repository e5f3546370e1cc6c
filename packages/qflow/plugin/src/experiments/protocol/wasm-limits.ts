import { agreement, completedOperations, consistentVotes, exactlyOnce, recovered } from '@qflow/checkers';
import { at, experiment, seconds } from '@qflow/core';
import { degradesAtMost, noLeak } from '@qflow/suites';
import { contractsHold, endsAtLimits, flowsComplete, ifAny } from '../../checks/index.ts';
import { runawaySteps } from '../../faults/runaway-steps.ts';
import { mixed } from '../../workloads/mixed.ts';
import { slowSandbox } from '../slow-sandbox.ts';

export const wasmLimits = experiment({
  name: 'resources/wasm-limits',
  question: 'Can a step in JavaScript or WebAssembly take more memory or time than it may have?',
  expectation: 'Nodes end each such step at its limit. They neither grow nor slow down, and other flows complete.',

  cluster: { nodes: 4, conditions: slowSandbox },
  workload: mixed({
    register: { keys: 3, ratePerSecond: 30 },
    flows: { ratePerSecond: 4 },
    contracts: ['sandbox-isolation', 'sandbox-determinism', 'script-limits', 'module-limits', 'step-results'],
  }),
  baselineMs: seconds(1.5),
  harmMs: seconds(5),
  timeline: [
    at(
      seconds(0.3),
      runawaySteps({
        nodes: 'all',
        does: [
          ...(['loops', 'allocates', 'recurses', 'returns-too-much', 'prints', 'reaches-out'] as const),
          ...(['module-loops', 'module-allocates', 'module-recurses'] as const),
          ...(['module-returns-too-much', 'module-reaches-out'] as const),
        ],
        ratePerSecond: 11,
      }),
      { lastsMs: seconds(2) },
    ),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [
    agreement(),
    consistentVotes(),
    exactlyOnce(),
    endsAtLimits(),
    ifAny(contractsHold()),
    flowsComplete({ withinMs: seconds(5) }),
    degradesAtMost({ factor: 15, baselineAtLeastMs: 80 }),
    // A node may need its second worker for the first time: a thread with four descriptors.
    noLeak({ allowed: { descriptors: 8, threads: 2, timers: 3, residentMegabytes: 100, peakMegabytes: 150 } }),
    recovered({ withinMs: seconds(3) }),
    completedOperations({ atLeast: 50, phase: 'harm' }),
  ],
});
