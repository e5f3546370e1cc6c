import { availableParallelism, loadavg, release } from 'node:os';
import { resolve } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';
import type { Cluster, DeployRequest, Environment } from 'qflow-chaos';
import { createRandom, hostClock } from 'qflow-chaos/environments';

/** Runs each node of a Node.js service in a worker thread. It offers no built-in fault, and has no watchdog of its own. */
export const threads = (): Environment => ({
  name: 'threads',
  offers: [],
  unfit: async (target) => (target.commandLine?.(0).startsWith('node ') ? null : 'it starts only "node SCRIPT"'),
  deploy,
});

async function deploy(request: DeployRequest): Promise<Cluster> {
  const { target, size, seed, history, signal } = request;
  history.startClock(hostClock);
  const prepared = await target.prepare({ ...request, hostOf: () => '127.0.0.1' });
  const nodes = Array.from({ length: size }, (_, index) => ({ name: `n${index + 1}`, index }));
  const commands = nodes.map(({ index }) => prepared.command!(index));
  const endpoints = commands.map(({ listening }) => listening!.endpoint);
  const workers = commands.map(({ arguments: [script, ...argv], directory = '.', environment: env }) =>
    new Worker(resolve(directory, script!), { argv, env }).on('error', console.error),
  );
  const delays = monitorEventLoopDelay();
  delays.enable();
  let clients = 0;

  const cluster: Cluster = {
    nodes,
    tolerance: target.tolerance(size),
    clock: hostClock,
    random: createRandom(seed),
    client: ({ index }) => prepared.client!({ name: `client-${++clients}`, first: index, endpoints: () => endpoints }),
    observe: (withinMs) => Promise.all(nodes.map((node) => prepared.observe!(node, endpoints[node.index]!, withinMs))),
    undo: ({ undo }) => Promise.reject(new Error(`threads have no "${undo}"`)),
    residue: async () => [],
    async host() {
      const starvedMs = delays.max / 1e6;
      delays.reset();
      return { cores: availableParallelism(), kernel: release(), load: loadavg()[0]!, starvedMs };
    },
    async stop() {
      delays.disable();
      await Promise.all(workers.map((worker) => worker.terminate()));
    },
  };

  const deadline = performance.now() + (target.startsWithinMs ?? 30_000);
  while (performance.now() < deadline && !signal?.aborted) {
    if ((await cluster.observe(1_000)).every(({ answered }) => answered)) return cluster;
    await hostClock.sleep(20);
  }
  await cluster.stop();
  throw new Error('the nodes did not answer in time');
}
