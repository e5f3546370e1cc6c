import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { DirectedLink } from '@qflow/core';
import { measuredCluster, usageOf } from './cluster.ts';
import { type Figure, quantile } from './figure.ts';
import { linksInNamespaces } from './links-in-namespaces.ts';
import { opened, roundTrips } from './peer-connections.ts';

const pings = 400;
const pouredMs = 1_500;
const idleMs = 20_000;
const askedDelayMs = 10;

/** What proxies cost beside a direct connection, and how soon and how truly they do what they are told. */
export async function links(): Promise<Figure[]> {
  return [...(await ofOneProxy()), ...(await ofSevenNodes()), ...(await linksInNamespaces())];
}

/** One proxy in a process of its own, as `qflow-chaos proxy` runs it. */
async function ofOneProxy(): Promise<Figure[]> {
  const peer = new Worker(new URL('./links-peer.js', import.meta.url));
  const [direct] = (await once(peer, 'message')) as [number];
  const command = fileURLToPath(new URL('../../packages/chaos/command/dist/main.js', import.meta.url));
  const child = spawn(process.execPath, [command, 'proxy', '--port', '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
    const [api] = /http:\S+\d/.exec(line)!;
    const created = await post(`${api}/proxies`, { name: 'p', listen: '127.0.0.1:0', upstream: `127.0.0.1:${direct}` });
    const proxied = Number((created.listen as string).split(':')[1]);

    const figures: Figure[] = [];
    for (const delayMs of [0, askedDelayMs]) {
      if (delayMs > 0) {
        const attributes = { latency: delayMs, jitter: 0 };
        await post(`${api}/proxies/p/toxics`, { name: 'up', type: 'latency', stream: 'upstream', attributes });
        await post(`${api}/proxies/p/toxics`, { name: 'down', type: 'latency', stream: 'downstream', attributes });
      }
      figures.push(await addedLatency(direct, proxied, delayMs));
      for (const connections of [1, 10, 50]) {
        figures.push(await throughput(direct, proxied, connections, delayMs));
      }
    }
    return figures;
  } finally {
    child.kill('SIGKILL');
    await peer.terminate();
  }
}

const faultOf = (delayMs: number): string => (delayMs === 0 ? 'no fault' : `${delayMs} ms each way`);

/** One connection only: several would queue in this process, and that wait hides the proxy's share. */
async function addedLatency(direct: number, proxied: number, delayMs: number): Promise<Figure> {
  const [straightMs, throughMs] = [await medianRoundTripMs(direct), await medianRoundTripMs(proxied)];
  return {
    what: `1 connection, ${faultOf(delayMs)}: added to a round trip${delayMs === 0 ? '' : ', beyond the delay'} (p50)`,
    measured: throughMs - straightMs - 2 * delayMs,
    unit: 'ms',
    ...(delayMs === 0 ? { reach: { bound: 0.2, side: 'at most' as const } } : {}),
    samples: pings,
    note: `direct ${straightMs.toFixed(3)} ms, proxied ${throughMs.toFixed(3)} ms`,
  };
}

async function throughput(direct: number, proxied: number, connections: number, delayMs: number): Promise<Figure> {
  const [straightMb, throughMb] = [await poured(direct, connections), await poured(proxied, connections)];
  return {
    what: `${connections} ${connections === 1 ? 'connection' : 'connections'}, ${faultOf(delayMs)}: throughput`,
    measured: throughMb,
    unit: 'MB/s',
    samples: 1,
    note: `direct ${straightMb.toFixed(0)} MB/s`,
  };
}

const medianRoundTripMs = async (port: number): Promise<number> => quantile(await roundTrips(port, 1, pings), 0.5);

async function poured(port: number, connections: number): Promise<number> {
  const sockets = await opened(port, connections, 1);
  const chunk = Buffer.alloc(64 * 1024, 1);
  const startMs = performance.now();
  const counts = await Promise.all(
    sockets.map(async (socket) => {
      while (performance.now() - startMs < pouredMs) {
        if (!socket.write(chunk)) await once(socket, 'drain');
      }
      const answer = once(socket.setEncoding('utf8'), 'data');
      socket.end();
      return Number((await answer)[0]);
    }),
  );
  return counts.reduce((sum, count) => sum + count, 0) / 1e6 / ((performance.now() - startMs) / 1_000);
}

/** The links of a cluster that nobody asks anything: what they cost, and how they obey. */
async function ofSevenNodes(): Promise<Figure[]> {
  await using measured = await measuredCluster(7);
  const { nodes, links: control } = measured.cluster;
  const names = nodes.map(({ name }) => name);
  const all: DirectedLink[] = names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to })));

  await sleep(2_000);
  const before = await usageOf(control!.holder('cut')!.pid);
  await sleep(idleMs);
  const idleShare = (100 * ((await usageOf(control!.holder('cut')!.pid)).cpuMs - before.cpuMs)) / idleMs;

  const request = { links: all, count: 10, everyMs: 20, withinMs: 2_000 };
  const whole = (await control!.probe(request)).flatMap(({ delaysMs }) => delaysMs);
  const delay = control!.newRuleId();
  const rule = { kind: 'delay', delayMs: askedDelayMs, jitterMs: 0, distribution: 'uniform' } as const;
  await control!.apply({ id: delay, rule, links: all, seed: 1 });
  const delayed = (await control!.probe(request)).flatMap(({ delaysMs }) => delaysMs);
  await control!.remove(delay);

  const [cutMs, healedMs]: [number[], number[]] = [[], []];
  for (let round = 0; round < 20; round += 1) {
    const id = control!.newRuleId();
    let startMs = performance.now();
    await control!.apply({ id, rule: { kind: 'cut' }, links: all, seed: 1 });
    cutMs.push(performance.now() - startMs);
    startMs = performance.now();
    await control!.remove(id);
    healedMs.push(performance.now() - startMs);
    await sleep(50);
  }

  const reach = { bound: 5, side: 'at most' } as const;
  return [
    {
      what: '7 nodes, a cut of all links, from the command until it is in effect (p50)',
      measured: quantile(cutMs, 0.5),
      unit: 'ms',
      reach,
      samples: cutMs.length,
      note: `slowest ${quantile(cutMs, 1).toFixed(1)} ms`,
    },
    {
      what: '7 nodes, its healing (p50)',
      measured: quantile(healedMs, 0.5),
      unit: 'ms',
      reach,
      samples: healedMs.length,
      note: `slowest ${quantile(healedMs, 1).toFixed(1)} ms`,
    },
    {
      what: `7 nodes, a delay of ${askedDelayMs} ms on all links, off by (p50)`,
      measured: Math.abs(quantile(delayed, 0.5) - quantile(whole, 0.5) - askedDelayMs),
      unit: 'ms',
      reach: { bound: 1, side: 'at most' },
      samples: delayed.length,
      note: `${quantile(delayed, 0.5).toFixed(2)} ms, without the rule ${quantile(whole, 0.5).toFixed(2)} ms`,
    },
    {
      what: '7 nodes, processor time of the process of all idle proxies',
      measured: Math.max(idleShare, 0.01),
      unit: '% of a core',
      reach: { bound: 1, side: 'at most' },
      samples: 1,
      note: `over ${idleMs} ms`,
    },
  ];
}

async function post(url: string, body: object): Promise<Readonly<Record<string, unknown>>> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), headers: { 'user-agent': 'bench' } });
  if (!response.ok) throw new Error(`${url}: ${await response.text()}`);
  return (await response.json()) as Readonly<Record<string, unknown>>;
}
