import { expect, test } from 'vitest';
import type { HostReading, RunClock } from '../cluster/cluster.ts';
import { HostWatch } from './host-watch.ts';

async function watched(...readings: readonly Partial<HostReading>[]): Promise<HostWatch> {
  const left = [...readings];
  const watch = new HostWatch({
    host: async () => ({ cores: 2, kernel: 'k', load: 0, starvedMs: 0, ...left.shift() }),
  });
  for (const _ of readings) await watch.read();
  return watch;
}

test('keeps the worst of all readings', async () => {
  const watch = await watched(
    { load: 3 },
    { starvedMs: 700, waitingShare: 0.5 },
    { starvedMs: 20, load: 1, waitingShare: 0 },
  );

  expect(watch.reading).toMatchObject({ cores: 2, kernel: 'k', load: 3, starvedMs: 700, waitingShare: 0.5 });
});

test.each<[Partial<HostReading>, string | null]>([
  [{}, null],
  [{ starvedMs: 500, load: 8 }, null],
  [{ starvedMs: 501 }, '501 ms without running'],
  [{ load: 8.1 }, 'a load of 8.1 on 2 cores'],
  [{ othersBusyCores: 1 }, null],
  [{ othersBusyCores: 1.2 }, 'other programs that kept 1.2 of 2 cores busy'],
  [{ waitingShare: 0.75 }, null],
  [{ waitingShare: 0.87 }, 'nodes that waited for a core 87 % of the time'],
])('%j is starvation: %j', async (reading, starvation) => {
  expect((await watched(reading)).starvation()).toBe(starvation);
});

test('says nothing before the first reading', async () => {
  expect((await watched()).starvation()).toBeNull();
});

const hurried = { sleep: async () => undefined } as unknown as RunClock;

test('a host that does not tell its figures in time is starved', async () => {
  const watch = new HostWatch({ host: () => new Promise(() => undefined) });
  await watch.readWithin(hurried, 5_000);

  expect(watch.starvation()).toBe('5000 ms without reporting its metrics');
});

test('a reading that fails is no starvation', async () => {
  const watch = new HostWatch({ host: () => Promise.reject(new Error('no such directory')) });
  const neverWaking = { sleep: () => new Promise(() => undefined) } as unknown as RunClock;

  await expect(watch.readWithin(neverWaking, 5_000)).rejects.toThrow('no such directory');
  expect(watch.starvation()).toBeNull();
});
