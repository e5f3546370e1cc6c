import { agreement, completedOperations } from '@qflow/checkers';
import {
  at,
  broadcast,
  crash,
  damageLog,
  type Experiment,
  experiment,
  register,
  seconds,
  type Target,
  wipe,
} from '@qflow/core';
import { simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { silentQflow } from './silent-node/target.ts';

const small = {
  name: 'nodes/multiple-failures',
  question: 'Does it go on?',
  expectation: 'It does.',
  cluster: { nodes: 4 },
  workload: register({ keys: 1, ratePerSecond: 25, timeoutMs: 500 }),
  baselineMs: seconds(1),
  harmMs: seconds(2),
  recovery: { withinMs: seconds(5) },
  checks: [agreement()],
} as const;
const survivable = experiment({ ...small, timeline: [at(200, crash({ nodes: { role: 'any', count: 1 } }))] });

const liveness = async (of: Experiment, target: Target) =>
  (await runOnce({ experiment: of, environment: simulation(), target, seed: 1 })).result;

test('a sound cluster goes on after the last heal, and the report says how soon', async () => {
  const result = await liveness(survivable, qflow());

  expect(result).toMatchObject({
    verdict: 'pass',
    liveness: { madeProgress: true, needed: 3, able: ['n1', 'n2', 'n3', 'n4'], could: true, withinMs: 5_000 },
  });
});

test('a cluster that lost more than it tolerates cannot go on, and the report says why', async () => {
  const beyond = experiment({
    ...small,
    // Two of four lose their votes: they must not vote again until three others let them know that it is safe.
    timeline: [at(200, damageLog({ nodes: { role: 'any', count: 2 }, how: 'flip' }))],
    beyondTolerance: { nodes: 2, why: 'to see what the report says when a cluster cannot go on' },
  });
  const result = await liveness(beyond, qflow());

  expect(result).toMatchObject({
    verdict: 'fail',
    reason: expect.stringContaining(
      'and could not: 4 of 4 nodes were alive, but only 2 in a condition to take part, 3 are needed',
    ),
    liveness: { madeProgress: false, could: false },
  });
  expect(result.liveness?.able).toHaveLength(2);
});

test('a cluster that could go on and does not is told from one that cannot', async () => {
  const result = await liveness(survivable, silentQflow());

  expect(result).toMatchObject({
    verdict: 'fail',
    reason: expect.stringContaining('although it could have: 4 of 4 nodes were alive and connected, 3 are needed'),
    liveness: { madeProgress: false, could: true, connected: ['n1', 'n2', 'n3', 'n4'] },
  });
});

test('where nothing is decided together, a node that has lost its votes is back without them', async () => {
  const emptied = experiment({
    ...small,
    workload: broadcast({ ratePerSecond: 25 }),
    timeline: [at(200, wipe({ nodes: { role: 'any', count: 1 } }), { lastsMs: 300 })],
    checks: [completedOperations({ atLeast: 20, phase: 'harm' })],
  });
  const result = await liveness(emptied, qflow());

  expect(result).toMatchObject({ verdict: 'pass', reason: expect.stringContaining('back-to-steady-state') });
});
