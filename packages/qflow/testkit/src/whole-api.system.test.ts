import type { HistoryEvent } from '@qflow/checkers';
import { blocks, documents, experiment } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce, everything } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { drawnBy } from './simulated-experiments.ts';

const calm = { ...anythingAtOnce, timeline: [], harmMs: 10_000 };

// A swarm run passes where these have nothing to judge, so that nobody would notice if they never had.
test('clients of a swarm run give these checks something to judge', async () => {
  const asked = experiment({ ...calm, workload: everything({ turnOf: 1_000 }) });

  const { result } = await runOnce({ experiment: asked, environment: simulation(), target: qflow(), seed: 1 });

  expect(result.checks.filter(({ verdict }) => verdict === 'pass').map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'versions-answer',
      'locks-answer',
      'reads-go-forward',
      'executions-answer',
      'runs-latest-version',
      'nothing-left-undone',
      'copies-as-pinned',
      'programs-run-true',
      'contracts-hold',
      'approvals-counted',
      'disks-keep-pace',
    ]),
  );
});

test.each([
  ['spread', documents({ spreads: 0.1, ratePerSecond: 10 })],
  ['unpin', blocks({ blocks: 2, passing: 0.5 })],
])('Qflow carries out %s', async (f, workload) => {
  const events: HistoryEvent[] = [];
  const asked = experiment({ ...calm, workload, harmMs: 2_000 });
  const historyEvent = (event: HistoryEvent): void => void events.push(event);

  await runOnce({ experiment: asked, environment: simulation(), target: qflow(), seed: 1, historyEvent });

  expect(events).toContainEqual(expect.objectContaining({ type: 'ok', f }));
});

test('swarm runs damage blocks, and the engine survives it', async () => {
  const swarms = Array.from({ length: 60 }, (_, seed) => ({ seed, experiment: drawnBy(seed, anythingAtOnce) }));
  const swarm = swarms.find(({ experiment }) =>
    experiment.timeline.some(({ fault }) => fault.name === 'damage-blocks'),
  )!;

  const events: HistoryEvent[] = [];
  const historyEvent = (event: HistoryEvent): void => void events.push(event);

  const { result } = await runOnce({ ...swarm, environment: simulation(), target: qflow(), historyEvent });

  expect(result.verdict, result.reason).toBe('pass');
  expect(events).toContainEqual(expect.objectContaining({ f: 'disks.damage-blocks' }));
});
