import { type HistoryEvent, isFaultEvent, isNodeEvent, isOperation } from '@qflow/checkers';
import { configured, crash, type Experiment, experiment, plainConfiguration, rareEvent, when } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { anythingAtOnce, qflowRegistry as registry } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../tests/support/seeds.ts';
import { runOnce } from './detection/run.ts';
import { drawnBy } from './simulated-experiments.ts';

/** The first swarm run of a kind, which the engine has to survive. */
async function first(isOfKind: (experiment: Experiment) => boolean) {
  const seed = Array.from({ length: 200 }, (_, place) => place + 1).find((one) =>
    isOfKind(drawnBy(one, anythingAtOnce)),
  )!;
  const events: HistoryEvent[] = [];
  const historyEvent = (event: HistoryEvent): void => void events.push(event);
  const run = { experiment: drawnBy(seed, anythingAtOnce), environment: simulation(), target: qflow(), seed };
  const { result } = await runOnce({ ...run, historyEvent });
  expect(result.verdict, `seed ${seed}: ${result.reason}`).toBe('pass');
  return { result, events, said: events.filter(isNodeEvent), run };
}

test('swarm runs give a living node other keys, and it loses its seat until it starts with them', async () => {
  const { said } = await first(({ timeline }) => timeline.some(({ fault }) => fault.data.keepsDisk === true));

  expect(said.map(({ event }) => event)).toEqual(expect.arrayContaining(['seat-lost', 'epoch-begun']));
});

test('swarm runs end with a bare quorum, whose nodes are looked at', async () => {
  const { result } = await first(({ configuration }) => configuration?.endsBare === true);

  expect(result.checks).toContainEqual(expect.objectContaining({ name: 'living-agree', verdict: 'pass' }));
});

test('swarm runs are permanent-fault runs, which the healthy nodes hold out while watchers read and count copies', async () => {
  const { result, events, said } = await first(({ configuration }) => configuration?.siege !== undefined);

  expect(result.checks).toContainEqual(expect.objectContaining({ name: 'holds-out', verdict: 'pass' }));
  expect(said.map(({ event }) => event)).toEqual(expect.arrayContaining(['besieged', 'copies']));
  // Watchers have numbers above those of all clients.
  const watched = events.filter(isOperation).filter(({ process, type }) => process >= 1_000_000 && type === 'ok');
  expect(watched.map(({ f }) => f)).toEqual(expect.arrayContaining(['entries', 'deliveries']));
});

const seeds = Array.from({ length: seedCount(4, 30) }, (_, place) => place + 1);

test.each(seeds)(
  'a permanent-fault run passes where nodes refuse some of many reads, and serve each alone: %i',
  async (seed) => {
    const fault = { kind: 'latency', nodes: 'all', delayMs: 350, jitterMs: 50 };
    const limits = { linkQueueBytes: null, horizon: 0, knobs: { viewTimeoutMs: 0.1, restMs: 0.8, blockIntervalMs: 1 } };
    const permanentFault = configured(
      anythingAtOnce,
      {
        ...plainConfiguration(anythingAtOnce),
        conditions: { link: null, limits, machines: [], disks: [], clocks: [] },
        harmMs: 4_000,
        timeline: [{ label: null, starts: { atMs: 0 }, fault, lastsMs: null, repeats: null }],
        siege: { asksForMs: 4_000 },
        endsQuietly: true,
        isOutage: true,
        isTimed: false,
      },
      registry,
    );
    const events: HistoryEvent[] = [];
    const historyEvent = (event: HistoryEvent): void => void events.push(event);

    const { result } = await runOnce({
      experiment: permanentFault,
      environment: simulation(),
      target: qflow(),
      seed,
      historyEvent,
    });

    const reads = events.slice(events.findIndex((event) => isNodeEvent(event) && event.event === 'besieged'));
    expect(reads.filter(isOperation).some(({ error }) => String(error).endsWith('overloaded'))).toBe(true);
    expect(result.checks).toContainEqual(expect.objectContaining({ name: 'holds-out', verdict: 'pass' }));
  },
);

test('disks of swarm runs fail now and then, until the time that was drawn', async () => {
  const { said, run } = await first(({ cluster }) => (cluster.conditions?.limits.diskErrors?.share ?? 0) > 0.01);
  const { untilMs } = run.experiment.cluster.conditions!.limits.diskErrors!;

  const errors = said.filter(({ value }) => (value as { readonly code?: string } | null)?.code === 'EIO');
  expect(errors.length).toBeGreaterThan(0);
  // A failure is reported when the step is over in which it happened.
  expect(errors.filter(({ time }) => time > (untilMs + 1_000) * 1e6)).toEqual([]);
});

test('a node that is armed for a rare event passes the common ones by', async () => {
  const timeline = [when(rareEvent, crash({ nodes: { names: ['n1'] } }), { afterMs: 2_000, lastsMs: 300 })];
  const events: HistoryEvent[] = [];
  const historyEvent = (event: HistoryEvent): void => void events.push(event);
  const armed = experiment({ ...anythingAtOnce, timeline, harmMs: 4_000 });

  await runOnce({ experiment: armed, environment: simulation(), target: qflow(), seed: 1, historyEvent });

  const placeOf = (f: string): number => events.findIndex((event) => isFaultEvent(event) && event.f === f);
  const kindsBefore = (place: number) =>
    events.slice(0, place).flatMap((event) => (isNodeEvent(event) && event.node === 'n1' ? [event.event] : []));
  const kinds = kindsBefore(placeOf('processes.kill')).filter((kind) => kind !== 'armed-stop');
  const sinceArmed = kinds.slice(kindsBefore(placeOf('trace.arm')).length);
  expect(sinceArmed).toContain('vote');
  expect(kinds.filter((kind) => kind === sinceArmed.at(-1)).length).toBeLessThanOrEqual(2);
});
