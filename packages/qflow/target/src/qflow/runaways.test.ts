import { isFaultEvent, isNodeEvent } from '@qflow/checkers';
import { RunHealing, recordHistory } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { runawaySteps } from '@qflow/plugin';
import { expect, test } from 'vitest';
import { qflow } from './qflow.ts';

test('flows that run away are started until they are aborted, and then none is under way', async () => {
  const history = recordHistory();
  const cluster = await simulation().deploy({ target: qflow(), size: 4, seed: 5, runId: 'test', history });
  const healing = new RunHealing({
    journal: { write: async () => undefined },
    clock: cluster.clock,
    undo: (one) => cluster.undo(one),
  });
  const fault = runawaySteps({ nodes: 'all', does: ['loops', 'module-reaches-out'], ratePerSecond: 20 });
  try {
    const captured = await fault.inject(cluster, cluster.nodes, healing);
    expect(await cluster.residue()).toMatchObject([{ kind: 'steps.run-away' }]);
    expect(await fault.prove(cluster, cluster.nodes, captured)).toMatchObject({ proved: true });

    await healing.now();
    expect(await fault.proveHealed!(cluster, cluster.nodes, captured)).toMatchObject({ proved: true });
    expect(await cluster.residue()).toEqual([]);
    const startedBefore = history.injectionCount();
    // Once more changes nothing.
    const { owner } = captured as { readonly owner: string };
    await cluster.undo({ undo: 'lift', harm: 'steps.run-away', on: owner });
    expect(history.injectionCount()).toBe(startedBefore);
    await cluster.clock.sleep(1_000);
  } finally {
    await cluster.stop();
  }

  const { events } = history.frozen();
  const aborted = events.filter(isFaultEvent).find(({ f }) => f === 'steps.abort')!;
  const started = events.filter(isNodeEvent).filter(({ event }) => event === 'execution-started');
  expect(aborted.value).toMatchObject({ refused: 0, unknown: 0 });
  expect(new Set(started.map(({ value }) => (value as { readonly execution: string }).execution)).size).toBe(
    (aborted.value as { readonly started: number }).started,
  );
  expect(started.every(({ time }) => time < aborted.time)).toBe(true);
});
