import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { type Figure, quantile } from './figure.ts';
import { opened, roundTrips } from './peer-connections.ts';

const rounds = 5;
const pings = 2_000;
const pouredMs = 1_000;
const manyProxies = 1_000;

/** One server under measurement, with a proxy that leads to the peer. */
interface Subject {
  readonly name: string;
  readonly api: string;
  readonly port: number;
}

interface Measured {
  readonly mbPerSecond: number[];
  readonly roundTripMs: number[];
}

/**
 * `qflow-chaos proxy` as test suites use it. With `TOXIPROXY_URL`, another server that speaks the same API, in turns with it: the
 * figures then say how many times as good ours are.
 */
export async function toxiproxy(): Promise<Figure[]> {
  const readyMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const { child, tookMs } = await started();
    readyMs.push(tookMs);
    child.kill();
    await once(child, 'exit');
  }

  const peer = new Worker(new URL('./toxiproxy-peer.js', import.meta.url));
  const [upstream] = (await once(peer, 'message')) as [number];
  const { child, api } = await started();
  try {
    const other = process.env.TOXIPROXY_URL;
    const subjects = [await subjectAt('ours', api, upstream)];
    if (other !== undefined) subjects.push(await subjectAt('other', other, upstream));
    const carried: Figure[] = [];
    for (const connections of [1, 10, 100]) carried.push(...(await side(subjects, connections, peer)));
    await Promise.all(subjects.slice(1).map(({ api: at }) => ask(`${at}/proxies/bench`, 'DELETE')));
    return [
      {
        what: 'ready after',
        measured: quantile(readyMs, 0.5),
        unit: 'ms',
        reach: { bound: 300, side: 'at most' },
        samples: rounds,
      },
      await manyAtOnce(api, upstream),
      ...carried,
    ];
  } finally {
    child.kill();
    await peer.terminate();
  }
}

async function started(): Promise<{ readonly child: ChildProcess; readonly api: string; readonly tookMs: number }> {
  const command = fileURLToPath(new URL('../../packages/chaos/command/dist/main.js', import.meta.url));
  const startMs = performance.now();
  const child = spawn(process.execPath, [command, 'proxy', '--port', '0'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(createInterface(child.stdout!), 'line')) as [string];
  return { child, api: /http:\S+\d/.exec(line)![0], tookMs: performance.now() - startMs };
}

async function subjectAt(name: string, api: string, upstream: number): Promise<Subject> {
  const wanted = { name: 'bench', listen: '127.0.0.1:0', upstream: `127.0.0.1:${upstream}` };
  const { listen } = (await ask(`${api}/proxies`, 'POST', wanted)) as { readonly listen: string };
  return { name, api, port: Number(listen.split(':')[1]) };
}

async function manyAtOnce(api: string, upstream: number): Promise<Figure> {
  const proxies = Array.from({ length: manyProxies }, (_, number) => ({
    name: `many-${number}`,
    listen: '127.0.0.1:0',
    upstream: `127.0.0.1:${upstream}`,
  }));
  const startMs = performance.now();
  await ask(`${api}/populate`, 'POST', proxies);
  const measured = performance.now() - startMs;
  const what = `${manyProxies} proxies are there after`;
  return { what, measured, unit: 'ms', reach: { bound: 300, side: 'at most' }, samples: 1 };
}

/** All subjects in turns, so that whatever else the machine does falls on each alike. */
async function side(subjects: readonly Subject[], connections: number, peer: Worker): Promise<Figure[]> {
  const measured = subjects.map((): Measured => ({ mbPerSecond: [], roundTripMs: [] }));
  for (let round = 0; round < rounds; round += 1) {
    for (const [place, { port }] of subjects.entries()) {
      measured[place]!.mbPerSecond.push(await poured(port, connections, peer));
      measured[place]!.roundTripMs.push(quantile(await roundTrips(port, connections, pings), 0.5));
    }
  }
  const [ours, other] = measured.map(({ mbPerSecond, roundTripMs }) => ({
    mbPerSecond: quantile(mbPerSecond, 0.5),
    roundTripMs: quantile(roundTripMs, 0.5),
  }));
  const what = `${connections} ${connections === 1 ? 'connection' : 'connections'}`;
  return [
    {
      what: `${what}: throughput`,
      measured: ours!.mbPerSecond,
      unit: 'MB/s',
      samples: rounds,
      ...(other === undefined ? {} : { reach: { bound: Math.round(other.mbPerSecond), side: 'at least' as const } }),
    },
    {
      what: `${what}: a round trip (p50)`,
      measured: ours!.roundTripMs,
      unit: 'ms',
      samples: rounds,
      ...(other === undefined
        ? {}
        : { reach: { bound: Number(other.roundTripMs.toPrecision(3)), side: 'at most' as const } }),
    },
  ];
}

async function poured(port: number, connections: number, peer: Worker): Promise<number> {
  const sockets = await opened(port, connections, 1);
  const chunk = Buffer.alloc(64 * 1024, 1);
  let isPouring = true;
  for (const socket of sockets) {
    const pour = (): void => {
      while (isPouring && socket.write(chunk));
    };
    socket.on('drain', pour);
    pour();
  }
  const taken = async (): Promise<readonly [bytes: number, atMs: number]> => {
    peer.postMessage('taken');
    const [bytes] = (await once(peer, 'message')) as [number];
    return [bytes, performance.now()];
  };
  await sleep(pouredMs / 5);
  const [before, fromMs] = await taken();
  await sleep(pouredMs);
  const [after, toMs] = await taken();
  isPouring = false;
  for (const socket of sockets) socket.destroy();
  await sleep(50);
  return (after - before) / 1e3 / (toMs - fromMs);
}

async function ask(url: string, method: string, body?: object): Promise<unknown> {
  const headers = { 'user-agent': 'bench' };
  const response = await fetch(url, { method, headers, ...(body === undefined ? {} : { body: JSON.stringify(body) }) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}: ${text}`);
  return text === '' ? undefined : JSON.parse(text);
}
