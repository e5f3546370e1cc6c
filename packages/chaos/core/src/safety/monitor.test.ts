import { fakeCluster, virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Probe, StopCondition } from '../experiment/stop-condition.ts';
import { recordHistory } from '../history/record.ts';
import { Tally } from '../workloads/tally.ts';
import { HostWatch } from './host-watch.ts';
import { monitor, type StoppedForSafety } from './monitor.ts';

/** Watches for `forMs` while `meanwhile` happens; resolves with what stopped it and when. */
async function watch(
  conditions: readonly StopCondition[],
  meanwhile: (world: ReturnType<typeof worldOf>) => void = () => undefined,
  beyondTolerance?: { nodes: number; why: string },
  probes: Readonly<Record<string, Probe>> = {},
  forMs = 5_000,
) {
  const world = worldOf();
  const over = new AbortController();
  const stops: { reason: StoppedForSafety; atMs: number }[] = [];
  const watching = monitor(
    {
      cluster: world.cluster,
      experiment: beyondTolerance === undefined ? {} : { beyondTolerance },
      conditions,
      tally: world.tally,
      host: new HostWatch(world.cluster),
      harmMs: 1_000,
      probes,
      onStop: (reason) => stops.push({ reason, atMs: world.clock.nowNs() / 1e6 }),
    },
    over.signal,
  );
  meanwhile(world);
  await world.clock.sleep(forMs);
  over.abort();
  await watching;
  return stops;
}

function worldOf() {
  const clock = virtualClock();
  const history = recordHistory();
  history.startClock(clock);
  return { clock, tally: new Tally(), cluster: fakeCluster({ size: 4, seed: 1, history }, clock) };
}

const quorumLost = { stop: 'quorum-lost', forMs: 1_000 } as const;
const killTwo = ({ cluster }: ReturnType<typeof worldOf>): void => {
  for (const node of cluster.nodes.slice(0, 2)) void cluster.processes!.kill(node);
};

test('stops once, after the quorum has been lost for the time allowed', async () => {
  const stops = await watch([quorumLost], killTwo);

  expect(stops).toHaveLength(1);
  expect(stops[0]).toMatchObject({ atMs: 1_200, reason: { message: expect.stringContaining('n1, n2 do not run') } });
});

test('lets a quorum be lost that was lost on purpose', async () => {
  expect(await watch([quorumLost], killTwo, { nodes: 2, why: 'to see it refuse' })).toEqual([]);
});

test('lets a quorum be lost for a shorter time', async () => {
  const stops = await watch([quorumLost], (world) => {
    killTwo(world);
    void world.clock.sleep(700).then(() => world.cluster.processes!.start(world.cluster.nodes[0]!));
  });

  expect(stops).toEqual([]);
});

test('stops when availability stays under the floor, and not while nothing falls due', async () => {
  const condition = { stop: 'availability-below', floor: 0.5, forMs: 1_000 } as const;

  expect(await watch([condition])).toEqual([]);
  expect(
    await watch([condition], ({ tally }) => {
      for (let atMs = 0; atMs < 5_000; atMs += 20) tally.due(atMs);
    }),
  ).toHaveLength(1);
});

test('stops at the deadline, which counts harm windows', async () => {
  expect(await watch([{ stop: 'deadline', windows: 2 }])).toMatchObject([{ atMs: 2_200 }]);
});

test('stops when a condition cannot be judged', async () => {
  const stops = await watch([quorumLost], ({ cluster }) => {
    Object.assign(cluster.processes!, { state: () => Promise.reject(new Error('no such file')) });
  });

  expect(stops).toMatchObject([{ reason: { message: 'quorum-lost could not be judged: no such file' } }]);
});

/** Fifty operations a second, due from now on: `served` of each ten are, after `latencyMs`. */
const load =
  (served: number, latencyMs: number) =>
  ({ tally }: ReturnType<typeof worldOf>): void => {
    for (let atMs = 0; atMs < 5_000; atMs += 20) {
      tally.due(atMs);
      tally.ended(atMs, (atMs / 20) % 10 < served, atMs + latencyMs);
    }
  };
const host = (reading: object) => (world: ReturnType<typeof worldOf>) => {
  const { cluster } = world;
  const before = cluster.host;
  Object.assign(cluster, { host: async () => ({ ...(await before()), ...reading }) });
};
const gigabyte = 2 ** 30;

test.each<[StopCondition, string, typeof killTwo, typeof killTwo]>([
  [{ stop: 'availability-below', floor: 0.5, forMs: 500 }, 'of the operations were served', load(4, 10), load(6, 10)],
  [{ stop: 'error-rate-above', ceiling: 0.2, forMs: 500 }, 'were not served', load(6, 10), load(9, 10)],
  [{ stop: 'latency-above', ms: 100, forMs: 500 }, 'took up to 150 ms', load(10, 150), load(10, 50)],
  [{ stop: 'host-starved', overMs: 1_000 }, 'for 1500 ms', host({ starvedMs: 1_500 }), host({ starvedMs: 900 })],
  [
    { stop: 'host-reserve', memoryBytes: gigabyte },
    '512 MB of memory left',
    host({ freeMemoryBytes: gigabyte / 2 }),
    host({ freeMemoryBytes: 2 * gigabyte, freeDiskBytes: 1 }),
  ],
  [
    { stop: 'host-reserve', diskBytes: gigabyte },
    '512 MB of disk left',
    host({ freeDiskBytes: gigabyte / 2 }),
    host({ freeDiskBytes: 2 * gigabyte, freeMemoryBytes: 1 }),
  ],
  [quorumLost, 'n1, n2 do not run', killTwo, ({ cluster }) => void cluster.processes!.kill(cluster.nodes[0]!)],
  [
    { stop: 'uncared' },
    'the watchdog has ended',
    ({ cluster }) => void Object.assign(cluster, { uncared: () => 'the watchdog has ended' }),
    ({ cluster }) => void Object.assign(cluster, { uncared: () => null }),
  ],
])('$stop stops the run at a breach, and only then', async (condition, words, breach, within) => {
  expect(await watch([condition], breach)).toMatchObject([{ reason: { message: expect.stringContaining(words) } }]);
  expect(await watch([condition], within)).toEqual([]);
});

test('a deadline that is far away stops nothing', async () => {
  expect(await watch([{ stop: 'deadline', windows: 6 }])).toEqual([]);
});

test.each([
  [{ above: 5 }, async () => 6, 'says 6, allowed are at most 5'],
  [{ below: 5 }, async () => 4, 'says 4, needed are at least 5'],
  [{ above: 5 }, async () => Number.NaN, 'could not be judged: the probe "queue" said NaN'],
  [{ above: 5 }, () => Promise.reject(new Error('refused')), 'could not be judged: refused'],
  [{ above: 5 }, () => new Promise<number>(() => undefined), 'could not be judged: judging probe did not end'],
])("a probe of the user's own stops the run: %o", async (bounds, queue, words) => {
  const stops = await watch([{ stop: 'probe', probe: 'queue', ...bounds }], undefined, undefined, { queue }, 8_000);
  expect(stops).toMatchObject([{ reason: { message: expect.stringContaining(words) } }]);
});

test('a probe within its bounds stops nothing, and one that nobody knows cannot be judged', async () => {
  const probe = { stop: 'probe', probe: 'queue', above: 5, below: 3 } as const;
  expect(await watch([probe], undefined, undefined, { queue: async () => 4 })).toEqual([]);
  expect(await watch([probe])).toMatchObject([{ reason: { message: expect.stringContaining('there is no probe') } }]);
});

test('a condition that is slow to judge holds up no other', async () => {
  const slow = { stop: 'probe', probe: 'slow', above: 5, everyMs: 100 } as const;
  const stops = await watch([slow, quorumLost], killTwo, undefined, {
    slow: () => new Promise<number>(() => undefined),
  });
  expect(stops).toMatchObject([{ atMs: 1_200, reason: { message: expect.stringContaining('are survivable') } }]);
});
