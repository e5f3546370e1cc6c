import { Agent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Figure, quantile } from './figure.ts';
import { qflow, statusOfWrite, type Writable, window } from './plain-writes.ts';
import { ownCluster } from './soak/own-cluster.ts';

const clients = 64;
const times = 2;
const timeoutMs = 5_000;
const lastsMs = 20_000;

/** What becomes of a cluster that is asked for more than it carries. Each client that finds no free connection opens one. */
export async function overload(): Promise<Figure[]> {
  return [...(await overloadWith(4_000)), ...(await overloadWith(30_000))];
}

async function overloadWith(valueBytes: number): Promise<Figure[]> {
  await using own = await ownCluster();
  const system = qflow(own.apis, valueBytes);
  await window(system, clients, 6_000);
  const { perSecond: carried } = await window(system, clients, 4_000);

  const asked = await openLoop(system, times * carried);
  const tookMs = (status: number): number[] =>
    asked.filter((one) => one.status === status && one.ms <= timeoutMs).map(({ ms }) => ms);
  const [done, refused] = [tookMs(200), tookMs(503)];
  const perSecond = (1_000 * done.length) / lastsMs;
  const what = `writes of ${valueBytes / 1_000} KB, ${times} times what ${clients} clients get`;
  return [
    {
      what: `${what}: the part of that which is still done`,
      measured: (100 * perSecond) / carried,
      unit: '%',
      reach: { bound: 70, side: 'at least' },
      samples: done.length,
      note: `${perSecond.toFixed(0)} of ${carried.toFixed(0)} a second, p50 ${quantile(done, 0.5).toFixed(0)} ms`,
    },
    {
      what: `the same: neither done nor refused within ${timeoutMs / 1_000} s`,
      measured: (100 * (asked.length - done.length - refused.length)) / asked.length,
      unit: '%',
      reach: { bound: 5, side: 'at most' },
      samples: asked.length,
      note:
        refused.length === 0
          ? 'none refused'
          : `${refused.length} refused, p50 ${quantile(refused, 0.5).toFixed(0)} ms`,
    },
  ];
}

/** Each write falls due at its time, and its latency counts from then. */
async function openLoop(system: Writable, perSecond: number) {
  const agent = new Agent({ keepAlive: true });
  const beganMs = performance.now();
  const asked: Promise<{ readonly status: number | null; readonly ms: number }>[] = [];
  for (let dueMs = beganMs; dueMs < beganMs + lastsMs; dueMs += 1_000 / perSecond) {
    const earlyMs = dueMs - performance.now();
    if (earlyMs > 1) await sleep(earlyMs);
    const answer = statusOfWrite(system, asked.length, { agent, timeout: timeoutMs });
    asked.push(answer.then((status) => ({ status, ms: performance.now() - dueMs })));
  }
  return Promise.all(asked).finally(() => agent.destroy());
}
