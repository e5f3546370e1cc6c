import type { Experiment } from '@qflow/chaos-core';
import { type HistoryEvent, isNodeEvent } from '@qflow/checkers';
import { simulation } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/suites';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from './detection/run.ts';
import { drawnBy } from './simulated-experiments.ts';

/** The first storm of a kind, which the engine has to survive. */
async function first(isOfKind: (experiment: Experiment) => boolean) {
  const seed = Array.from({ length: 200 }, (_, place) => place + 1).find((one) =>
    isOfKind(drawnBy(one, anythingAtOnce)),
  )!;
  const events: HistoryEvent[] = [];
  const historyEvent = (event: HistoryEvent): void => void events.push(event);
  const run = { experiment: drawnBy(seed, anythingAtOnce), environment: simulation(), target: qflow(), seed };
  const { result } = await runOnce({ ...run, historyEvent });
  expect(result.verdict, `seed ${seed}: ${result.reason}`).toBe('pass');
  return { result, said: events.filter(isNodeEvent) };
}

test('storms give a living node other keys, and it loses its seat until it starts with them', async () => {
  const { said } = await first(({ timeline }) => timeline.some(({ fault }) => fault.data.keepsDisk === true));

  expect(said.map(({ event }) => event)).toEqual(expect.arrayContaining(['seat-lost', 'epoch-begun']));
});

test('storms end with a bare quorum, whose nodes are looked at', async () => {
  const { result } = await first(({ configuration }) => configuration?.endsBare === true);

  expect(result.checks).toContainEqual(expect.objectContaining({ name: 'living-agree', verdict: 'pass' }));
});

test('disks of storms fail now and then', async () => {
  const { said } = await first(({ cluster }) => (cluster.conditions?.limits.diskErrors?.share ?? 0) > 0.01);

  expect(said).toContainEqual(
    expect.objectContaining({ event: 'storage-failed', value: expect.objectContaining({ code: 'EIO' }) }),
  );
});
