import { type HistoryEvent, isFaultEvent, isNodeEvent, linearizable } from '@qflow/checkers';
import { at, experiment, latency, partition, pause, register, type TimelineEntry, when } from '@qflow/core';
import { simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { seedCount } from '../../../../tests/support/seeds.ts';
import { runOnce } from './detection/run.ts';

const n2 = { nodes: { names: ['n2'] } };
const anyNode = { nodes: { role: 'any', count: 1 } } as const;
const lastsMs = 3_000;
const brief = { lastsMs: 300 };

async function run(timeline: readonly TimelineEntry[], seed = 1) {
  const events: HistoryEvent[] = [];
  const { result } = await runOnce({
    experiment: experiment({
      name: 'network/paused-and-cut',
      question: 'Do faults of links leave a pause alone?',
      expectation: 'Each fault is proved.',
      cluster: { nodes: 7 },
      workload: register({ keys: 3, ratePerSecond: 30 }),
      baselineMs: 500,
      harmMs: 5_000,
      timeline,
      recovery: { withinMs: 10_000 },
      checks: [linearizable()],
    }),
    environment: simulation(),
    target: qflow(),
    seed,
    historyEvent: (event) => void events.push(event),
  });
  expect(result.verdict, result.reason).toBe('pass');
  return { events, faults: result.faults };
}

test.each<readonly [string, readonly TimelineEntry[]]>([
  ['is cut off', [at(0, pause(n2), { lastsMs }), at(500, partition(n2), brief)]],
  ['gets slow links', [at(0, pause(n2), { lastsMs }), at(500, latency({ ...n2, delayMs: 40 }), brief)]],
  [
    'is to be cut off at an event',
    [at(0, pause(n2), { lastsMs }), when('vote', partition(n2), { afterMs: 500, ...brief })],
  ],
  [
    'was cut off at an event',
    [when('vote', partition(n2), { afterMs: 0, lastsMs: 1_000 }), at(800, pause(n2), { lastsMs })],
  ],
])('a node stands still until its pause ends, though it %s', async (_, timeline) => {
  const { events } = await run(timeline);

  const { time } = events.filter(isFaultEvent).find(({ f, phase }) => f === 'pause' && phase === 'proved')!;
  const next = events.filter(isNodeEvent).find((event) => event.node === 'n2' && event.time > time)!;
  expect((next.time - time) / 1e6).toBeGreaterThanOrEqual(lastsMs);
});

test('a node that is armed for a cut is not paused before the cut', async () => {
  const armed = when('vote', partition(n2), { afterMs: 0, nth: 20, ...brief });
  for (let seed = 1; seed <= seedCount(2, 8); seed += 1) {
    const { faults } = await run([armed, at(10, pause(anyNode), brief)], seed);

    expect(faults[1]?.nodes, `seed ${seed}`).not.toEqual(['n2']);
  }
});

const { links: _links, cuts: _cuts, ...saysNoLinks } = partition(n2);

test.each([
  ['a cut', partition(n2)],
  ['a fault that is made of one', saysNoLinks],
])('a node that stopped itself for %s goes on behind it', async (_, fault) => {
  const { events } = await run([when('vote', fault, { afterMs: 0, lastsMs })]);

  const [from, to] = events.filter(isFaultEvent).filter(({ f }) => f === 'partition');
  const said = events
    .filter(isNodeEvent)
    .filter(({ node, time }) => node === 'n2' && time > from!.time && time < to!.time);
  expect(said).not.toEqual([]);
});
