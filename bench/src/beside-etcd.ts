import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { Agent } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Figure, quantile } from './figure.ts';
import { qflow, statusOfWrite, type Window, type Writable, window } from './plain-writes.ts';
import { ownCluster } from './soak/own-cluster.ts';

const program = 'etcd';
const rounds = 7;
const windowMs = 1_200;
/** How many writes of etcd may come on one of Qflow's, by how many clients ask at one time. */
const bounds = new Map([
  [1, 8],
  [16, 2.5],
  [64, 2],
]);

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const etcd = (urls: readonly string[]): Writable => ({
  urls,
  method: 'POST',
  write: (key, value) => ({ path: '/v3/kv/put', body: { key: base64(key), value: base64(value) } }),
});

/** Writes a second of clients that each wait for their answer: Qflow's four nodes and etcd's three, in turns on the same cores and disk. */
export async function besideEtcd(): Promise<Figure[]> {
  await using other = await etcdCluster();
  if (other === null) {
    console.error(`Nothing is compared with etcd: there is no program "${program}" here.`);
    return [];
  }
  await using own = await ownCluster();
  const systems = [qflow(own.apis), etcd(other.urls)];
  for (const [place, warmMs] of [6_000, 1_000].entries()) {
    await ready(systems[place]!);
    await window(systems[place]!, 64, warmMs);
  }
  const measured = new Map([...bounds.keys()].map((clients) => [clients, systems.map((): Window[] => [])]));
  for (let round = 0; round < rounds; round += 1) {
    for (const [clients, windows] of measured) {
      // Forwards and backwards, so that neither has the better place.
      for (const place of round % 2 === 0 ? [0, 1] : [1, 0]) {
        windows[place]!.push(await window(systems[place]!, clients, windowMs));
      }
    }
  }
  return [...measured].map(([clients, [ours, theirs]]) => figure(clients, ours!, theirs!));
}

function figure(clients: number, ours: readonly Window[], theirs: readonly Window[]): Figure {
  const rate = (windows: readonly Window[]) =>
    quantile(
      windows.map(({ perSecond }) => perSecond),
      0.5,
    );
  const told = (name: string, windows: readonly Window[]) => {
    const latencies = windows.flatMap(({ latenciesMs }) => latenciesMs);
    return `${name} ${rate(windows).toFixed(0)} a second, p50 ${quantile(latencies, 0.5).toFixed(1)} ms`;
  };
  const failed = [...ours, ...theirs].reduce((sum, window) => sum + window.failed, 0);
  return {
    what: `${clients === 1 ? '1 client' : `${clients} clients`}, writes of etcd on one of Qflow's (medians)`,
    measured: rate(theirs) / rate(ours),
    unit: 'writes',
    reach: { bound: bounds.get(clients)!, side: 'at most' },
    samples: rounds,
    note: `${told('Qflow', ours)}; ${told('etcd', theirs)}; ${failed} failed`,
  };
}

async function ready(system: Writable): Promise<void> {
  const agent = new Agent();
  for (const client of system.urls.keys()) {
    while ((await statusOfWrite(system, client, { agent })) !== 200) {
      await sleep(100);
    }
  }
}

interface EtcdCluster extends AsyncDisposable {
  readonly urls: readonly string[];
}

/** Three nodes with the timing that experiments give them; null where the program is missing. */
async function etcdCluster(): Promise<EtcdCluster | null> {
  const directory = await mkdtemp(join(tmpdir(), 'etcd-bench-'));
  const port = 27_000 + (process.pid % 500) * 10;
  const members = [0, 1, 2].map((place) => ({
    name: `n${place}`,
    client: `http://127.0.0.1:${port + place}`,
    peer: `http://127.0.0.1:${port + 5 + place}`,
  }));
  const initial = members.map(({ name, peer }) => `${name}=${peer}`).join();
  const nodes = members.map(({ name, client, peer }) =>
    spawn(
      program,
      [
        ...['--name', name, '--data-dir', join(directory, name), '--initial-cluster', initial],
        ...['--listen-client-urls', client, '--advertise-client-urls', client],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--heartbeat-interval', '50', '--election-timeout', '500', '--log-level', 'error'],
      ],
      { stdio: 'ignore' },
    ),
  );
  const areThere = await Promise.all(
    nodes.map((node) =>
      once(node, 'spawn').then(
        () => true,
        () => false,
      ),
    ),
  );
  const end = async () => {
    for (const node of nodes.filter(({ pid, exitCode }) => pid !== undefined && exitCode === null)) {
      node.kill('SIGKILL');
      await once(node, 'exit');
    }
    await rm(directory, { recursive: true, force: true });
  };
  if (areThere.includes(false)) {
    await end();
    return null;
  }
  return { urls: members.map(({ client }) => client), [Symbol.asyncDispose]: end };
}
