import type { ClusterNode, WorkloadRun } from '@qflow/core';
import { expect, test } from 'vitest';
import { untilAnotherCall } from './another-call.ts';

// Each link numbers its own kinds of calls.
const job = [
  { to: 'queue', kind: 1 },
  { to: 'db', kind: 1 },
  { to: 'queue', kind: 2 },
];

/** The moments of the kills of a worker that begins a call of 40 ms every `everyMs`. A signal takes 5 ms. */
async function killsAt(plannedMs: readonly number[], { everyMs = 42, rule = 'links.delay' } = {}) {
  let nowMs = 0;
  const faultEvent = (f: string) => ({
    type: 'info',
    process: 'nemesis',
    f,
    value: { node: 'worker' },
    time: nowMs * 1e6,
  });
  const events = [faultEvent(rule)];
  const traffic = async () => ['queue', 'db'].map((to) => ({ from: 'worker', to }));
  const log = async (_from: string, service: string) =>
    Array.from({ length: Math.ceil(nowMs / everyMs) }, (_, place) => {
      const [{ to, kind }, startMs] = [job[place % job.length]!, place * everyMs];
      const endNs = startMs + 40 > nowMs ? null : (startMs + 40) * 1e6;
      return { to, kind, startNs: startMs * 1e6, endNs };
    }).filter(({ to }) => to === service);
  const clock = { nowNs: () => nowMs * 1e6, sleep: async (ms: number) => (nowMs += ms) };
  const run = { cluster: { clock, links: { calls: { traffic, log } } }, history: { soFar: () => ({ events }) } };
  for (nowMs of plannedMs) {
    await untilAnotherCall(run as unknown as WorkloadRun, { name: 'worker' } as ClusterNode);
    nowMs += 5;
    events.push(faultEvent('processes.kill'));
  }
  return events.slice(1).map(({ time }) => time / 1e6);
}

test('three kills at any one moment of a job meet its three calls', async () => {
  for (let offsetMs = 0.5; offsetMs < 126; offsetMs += 1) {
    const kills = await killsAt([0, 1_260, 2_520].map((ms) => ms + offsetMs));

    expect(kills.map((ms) => Math.floor(ms / 42) % 3).sort()).toEqual([0, 1, 2]);
  }
});

test('the wait ends where every call has been hit', async () => {
  expect((await killsAt([10, 1_000, 2_000, 3_000])).at(-1)).toBe(3_205);
});

test('a kill waits neither without a delay, nor during long work between calls', async () => {
  expect(await killsAt([10, 1_270], { rule: 'links.remove' })).toEqual([15, 1_275]);
  expect(await killsAt([100, 1_600], { everyMs: 500 })).toEqual([105, 1_605]);
});
