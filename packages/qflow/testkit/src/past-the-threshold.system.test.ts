import { agreement } from '@qflow/checkers';
import { at, experiment, seconds } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { lie } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { experimentNamed } from './detection/experiment-named.ts';
import { runOnce } from './detection/run.ts';

/** The experiment on equivocation, with so many Byzantine nodes at a time. */
async function withByzantineNodes(count: 'tolerance' | 'too-many') {
  const { result } = await runOnce({
    experiment: experiment({
      ...experimentNamed('byzantine/equivocation'),
      timeline: [at(seconds(0.3), lie({ nodes: { role: 'any', count }, equivocate: 1 }), { lastsMs: seconds(5) })],
      checks: [agreement()],
      ...(count === 'too-many' ? { beyondTolerance: { nodes: 2, why: 'it shows that the checks see' } } : {}),
    }),
    environment: simulation(),
    target: qflow(),
    seed: 1,
  });
  return result.checks.find(({ name }) => name === 'agreement');
}

test('f nodes that propose different blocks to different peers make nobody disagree', async () => {
  expect(await withByzantineNodes('tolerance')).toMatchObject({ verdict: 'pass' });
}, 300_000);

test('f + 1 of them make the others disagree, and the checks see it', async () => {
  expect(await withByzantineNodes('too-many')).toMatchObject({ verdict: 'fail' });
}, 300_000);
