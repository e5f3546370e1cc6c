import { readdirSync } from 'node:fs';
import { type Cluster, type DeployRequest, startTimeoutMs } from '@qflow/core';
import { hostClock, untilReady } from '@qflow/host';
import { createClosing } from './close-in-reverse.ts';
import { deployedCluster } from './deployed-cluster.ts';
import { type DeployedNodes, deployedNodes } from './deployed-nodes.ts';
import { endFirstStart } from './egress/egress-control.ts';
import { firstStartOf } from './first-start.ts';
import { type Infrastructure, openInfrastructure, type Platform } from './infrastructure.ts';
import type { NodeProcess } from './node-process.ts';
import type { DeploymentOptions } from './safety-net.ts';
import { noteStarvation } from './starved-start.ts';

const MOST_NAMED = 3;

/** Starts the cluster on this platform. A failure ends everything that was started before it. */
export async function deploy(request: DeployRequest, options: DeploymentOptions, platform: Platform): Promise<Cluster> {
  request.history.startClock(hostClock);
  const closing = createClosing();
  try {
    const infrastructure = await openInfrastructure(request, options, platform, closing);
    const deployed = deployedNodes(infrastructure);
    const cluster = deployedCluster(infrastructure, deployed);
    await unlessAborted(request.signal, async () => {
      await Promise.all([
        infrastructure.watchdog.watching,
        startInOrder(infrastructure, deployed).catch(async (error) => {
          await noteStarvation(error, cluster);
          throw await withRefusals(error, infrastructure, cluster);
        }),
      ]);
      const exited = () => deployed.nodes.find((found) => found.state() === 'gone')?.node;
      await untilReady(cluster, exited, startTimeoutMs(request.target));
      await infrastructure.prepared.setUp?.(deployed.nodes.map(({ endpoint }) => endpoint()));
      await endFirstStart(deployed.nodes, infrastructure.isolation, cluster.egress);
      await Promise.all(deployed.nodes.map(({ volume }) => volume.settle?.()));
    });
    const timeoutsMs = deployed.nodes.map((node) => node.timeoutMs?.() ?? 0);
    return {
      ...cluster,
      firstStart: firstStartOf(infrastructure, cluster, deployed.nodes),
      restartsWithinMs: Math.max(startTimeoutMs(request.target), ...timeoutsMs),
    };
  } catch (error) {
    await closing.now().catch((left: Error) => {
      throw new AggregateError([error, left], `${(error as Error).message}. ${left.message}`);
    });
    throw error;
  }
}

/** A refused download or lookup is the likely cause of a failed start, and the program's own message may not name it. */
async function withRefusals(error: unknown, { slots, request }: Infrastructure, { egress }: Cluster): Promise<unknown> {
  const refuses = request.ofWorker !== undefined || slots.some(({ specification }) => specification.egress?.refuses);
  const refused = (refuses && (await egress?.unnamed().catch(() => []))) || [];
  const names = new Set(refused.map(({ host, port }) => (port ? `${host}:${port}` : host)));
  const fix = refused.every(({ host }) => host.startsWith('/'))
    ? 'start that server under "services", or open the Unix sockets of the machine with "allowOutsideCalls: true"'
    : 'add a host that the start needs under "outside"';
  if (names.size > 0 && error instanceof Error)
    error.message += `. The run has refused ${[...names].slice(0, MOST_NAMED).join(', ')}; ${fix}`;
  return error;
}

/** Starts the dependencies one after the other, runs `before`, and starts the rest together. */
async function startInOrder({ request, prepared }: Infrastructure, { nodes }: DeployedNodes): Promise<void> {
  const dependencies = (request.target.services ?? [])
    .filter(({ role }) => role === 'dependency')
    .map(({ name }) => nodes.filter(({ node }) => node.service === name));
  const start = (stage: typeof nodes) => {
    request.signal?.throwIfAborted();
    request.onStart?.([...new Set(stage.map(({ node }) => node.service ?? node.name))]);
    return Promise.all(stage.map((node) => node.start()));
  };
  for (const stage of dependencies) await start(stage);
  if (prepared.firstStart?.commands) request.onStart?.(['before']);
  await prepared.before?.(nodes.map(({ endpoint }) => endpoint()));
  if (prepared.copyData !== undefined && !request.fuseDisks?.length) {
    // A dependency that calls a store may not survive the loss of its connections.
    const callers = request.target.services?.flatMap(({ calls = [], nodes: names }) => (calls.length > 0 ? names : []));
    const stores = dependencies
      .flat()
      .filter(
        ({ node, specification }) =>
          callers?.includes(node.name) || readdirSync(specification.dataDirectory).length > 0,
      );
    for (const store of stores.toReversed()) await shutDown(store);
    prepared.copyData();
    for (const store of stores) await start([store]);
  }
  await start(nodes.filter((node) => !dependencies.flat().includes(node)));
}

async function shutDown({ instance, specification, link, exited }: NodeProcess): Promise<void> {
  const signal = specification.stopSignal ?? 'SIGTERM';
  await (instance().stop?.({ signal, port: link()?.port, graceMs: 30_000 }) ?? instance().signal('SIGTERM'));
  await exited();
}

/** Rejects with the signal's reason as soon as it is aborted; the work then fails because its processes are ended. */
async function unlessAborted(signal: AbortSignal | undefined, work: () => Promise<void>): Promise<void> {
  signal?.throwIfAborted();
  const working = work();
  if (signal === undefined) {
    return working;
  }
  working.catch(() => undefined);
  let abort = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    abort = () => reject(signal.reason);
  });
  signal.addEventListener('abort', abort, { once: true });
  try {
    await Promise.race([working, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
