import { linearizable, noLostWrites } from '@qflow/checkers';
import { experiment } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { contractsHold, mixed } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';

// A test that never got all its responses would let every run pass.
test.each([
  'sandbox-isolation',
  'sandbox-determinism',
  'script-limits',
  'module-limits',
  'step-results',
  'effects',
  'step-count',
  'versions',
  'exact-text',
  'size-limits',
] as const)('the test of %s runs to its end, and passes', async (contract) => {
  const calm = experiment({
    name: 'distributed/contracts',
    question: 'Does the contract hold?',
    expectation: 'It does.',
    cluster: { nodes: 1 },
    workload: mixed({ register: { ratePerSecond: 20 }, flows: { ratePerSecond: 1 }, contracts: [contract] }),
    baselineMs: 1_000,
    harmMs: 100,
    timeline: [],
    recovery: { withinMs: 5_000 },
    checks: [contractsHold(), linearizable(), noLostWrites()],
  });

  const { result } = await runOnce({ experiment: calm, environment: simulation(), target: qflow(), seed: 1 });

  expect(result.verdict, result.reason).toBe('pass');
  expect(result.checks[0]).toMatchObject({ verdict: 'pass', evidence: [{ [contract]: 1 }] });
});
