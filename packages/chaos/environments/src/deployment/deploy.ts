import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Client,
  type Cluster,
  type ClusterNode,
  connectionsHeld,
  type DeployRequest,
  descriptorsExhausted,
  type Listening,
  type Machine,
  memoryLimited,
  type Observation,
  type PreparedTarget,
  type ProcessIdentity,
  processorTaken,
  type ResidueFinding,
  startTimeoutMs,
} from '@qflow/chaos-core';
import { createRandom } from '@qflow/simulation';
import { extensionSlot } from '../extension-slot.ts';
import { harmOf } from '../harm.ts';
import { hostClock } from '../host/clock.ts';
import { holdingsNow } from '../host/holdings.ts';
import { stateOf } from '../host/identity.ts';
import { readHost } from '../host/reading.ts';
import { untilReady } from '../host/ready.ts';
import { startSchedulingProbe } from '../host/scheduling/probe.ts';
import { serverAmong } from '../host/sockets.ts';
import { threadTimesOf } from '../host/thread-times.ts';
import { slowing } from '../turns.ts';
import { type Closing, createClosing } from './close-in-reverse.ts';
import { diskControl } from './disk-control.ts';
import { exhaustedDescriptors } from './exhausted-descriptors.ts';
import { heldConnections } from './held-connections.ts';
import { helperPrograms } from './helpers.ts';
import { limitedMemory } from './limited-memory.ts';
import { messageLinks } from './message-links.ts';
import type { Network, OpenNetwork } from './network.ts';
import { followEvents } from './node-events.ts';
import { type NodeProcess, nodeProcess } from './node-process.ts';
import { processControl } from './process-control.ts';
import { processRuntime } from './process-runtime/process-runtime.ts';
import type { Runtime } from './runtime.ts';
import { type DeploymentOptions, spreadSafetyNet } from './safety-net.ts';
import { selfHarm } from './self-harm.ts';
import { undoOn } from './undo.ts';

/** How often the nodes' events are brought into the history while the cluster runs. */
const readEventsEveryMs = 100;

type Grounds = Awaited<ReturnType<typeof layGrounds>>;

/** Starts the cluster over this network; what was started before a failure is ended again. */
export async function deploy(
  request: DeployRequest,
  options: DeploymentOptions,
  openNetwork: OpenNetwork,
): Promise<Cluster> {
  request.history.startClock(hostClock);
  const closing = createClosing();
  try {
    const grounds = await layGrounds(request, options, closing, openNetwork);
    const cluster = assemble(request, grounds, closing);
    await unlessAborted(request.signal, async () => {
      await Promise.all([grounds.watchdog.watching, ...grounds.nodes.map((node) => node.start())]);
      await untilReady(
        cluster,
        () => grounds.nodes.find((found) => found.state() === 'gone')?.node,
        startTimeoutMs(request.target),
      );
    });
    return cluster;
  } catch (error) {
    await closing.now().catch((left: Error) => {
      throw new AggregateError([error, left], `${(error as Error).message}. ${left.message}`);
    });
    throw error;
  }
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

/** Everything that has to be there before the first node starts. */
async function layGrounds(
  request: DeployRequest,
  options: DeploymentOptions,
  closing: Closing,
  openNetwork: OpenNetwork,
) {
  const { target, size, seed, history } = request;
  const net = await spreadSafetyNet(request, options, closing, () => runtime.killAll());
  const { directory, logs, mark, journal, watchdog } = net;
  const runtime: Runtime = processRuntime({ mark, size });

  const [network, probe] = await Promise.all([
    closing.hold('the network', openNetwork({ size, mark, history }), (opened) => opened.close()),
    closing.hold('the scheduling probe', startSchedulingProbe(), (started) => started.stop()),
  ]);

  const { linkAddress, hostOf } = network;
  const { runId, harmMs } = request;
  const prepared = await target.prepare({ size, seed, directory, linkAddress, hostOf, runId, harmMs });
  const specifications = Array.from({ length: size }, (_, index) => {
    const specification = prepared.command?.(index);
    if (specification === undefined) {
      throw new Error(`The target "${target.name}" has no command that starts a node as a process`);
    }
    return specification;
  });

  const linkOf = new Map<string, Listening['link']>();
  const nodes = specifications.map((specification, index) => {
    const node: ClusterNode = { name: `n${index + 1}`, index };
    const found: NodeProcess = nodeProcess({
      node,
      specification,
      runtime,
      startsWithinMs: startTimeoutMs(target),
      logPath: join(logs, node.name),
      async registerEnd({ identity: process, undo }) {
        const { harmFile: file } = specification;
        await Promise.all([
          journal.register(undo),
          ...(file === undefined ? [] : [journal.register({ undo: 'lift', on: node.name, process, file })]),
        ]);
      },
      register: journal.register,
      uncared: () => watchdog.lost(),
      wrap: (program) => network.wrap(index, program),
      onListening(listening) {
        linkOf.set(node.name, listening.link);
        return network.lead(index, listening);
      },
      observe: (endpoint) => observeAt(node, endpoint, prepared, 1_000),
      async onExit(exit) {
        turns.forget(node.name);
        extension.onExit(node.name);
        for (const one of Object.values(outsiders)) {
          one.forget(node.name);
        }
        // Checks go by the order of the history: its last words come before its end, and before what is done to its disk then.
        events[index]?.read();
        const time = hostClock.nowNs();
        history.nodeEvent({ node: node.name, event: 'process-exited', value: { ...exit }, honest: true, time });
        // Its port is free for others from now on.
        network.leave(index);
        await told.forget(found);
      },
    });
    return found;
  });
  const nodeOf = (node: ClusterNode): NodeProcess => nodes[node.index]!;
  const turns = slowing((node) => nodeOf(node).instance().turns());
  closing.add('the turns of slowed nodes', async () => turns.close());
  const helpers = helperPrograms(prepared, mark, (process) => journal.registerEnd(process));
  const machine: Machine = {
    startHelper: helpers.startHelper,
    portsOf(node) {
      const [endpoint, link] = [nodeOf(node).endpoint(), linkOf.get(node.name)];
      if (endpoint === null || link === undefined || nodeOf(node).state() === 'gone') return null;
      return { peers: link.port, api: Number(new URL(endpoint).port) };
    },
  };
  /** What a process may take is limited where the node serves. */
  const serverOf = (node: ClusterNode): Pick<NodeProcess, 'identity' | 'endpoint'> => {
    const { identity, endpoint } = nodeOf(node);
    const port = linkOf.get(node.name)?.port;
    return { endpoint, identity: () => (port === undefined ? identity() : serverAmong(identity(), port)) };
  };
  /** Whoever connects to nodes past their links, to be told when one has ended: its ports may be another program's by then. */
  const outsiders = {
    [descriptorsExhausted.name]: exhaustedDescriptors(serverOf),
    [connectionsHeld.name]: heldConnections(nodeOf, ({ name }) => linkOf.get(name)),
  };
  const told = selfHarm(nodes, prepared);
  const links = messageLinks({ links: network.links, nodes, told, asked: prepared.messages, history });
  const extension = extensionSlot(target);
  const events = nodes.map(({ node, specification }) =>
    followEvents(specification.eventsFile, node.name, history, extension),
  );
  const reading = setInterval(() => {
    for (const { read } of events) {
      read();
    }
  }, readEventsEveryMs);
  closing.add('the events', async () => {
    clearInterval(reading);
    // Whatever still runs would go on to write.
    await runtime.killAll();
    await Promise.all(nodes.map((node) => node.exited()));
    for (const { finish } of events) {
      finish();
    }
    await told.close();
  });

  return {
    directory,
    runtime,
    watchdog,
    network,
    links,
    extension,
    machine,
    probe,
    prepared,
    nodes,
    nodeOf,
    turns,
    serverOf,
    helpers,
    outsiders,
    told,
  };
}

function assemble(request: DeployRequest, grounds: Grounds, closing: Closing): Cluster {
  const { target, size, seed, history } = request;
  const { directory, runtime, watchdog, network, links, extension, machine, probe, prepared, nodes, nodeOf } = grounds;
  const clients: Client[] = [];
  closing.add('the clients', async () => {
    for (const client of clients) {
      client.close();
    }
  });
  const disks = diskControl(nodeOf, directory, history);
  const processes = processControl(nodeOf, history);
  const byName = (name: string): NodeProcess => {
    const found = nodes.find(({ node }) => node.name === name);
    if (found === undefined) {
      throw new Error(`There is no node "${name}" in this cluster of ${size}`);
    }
    return found;
  };
  const names = nodes.map(({ node }) => node);
  const { turns, told, serverOf, helpers, outsiders } = grounds;
  closing.add('connections from outside', () => Promise.all(Object.values(outsiders).map((one) => one.close())));
  const extended = extension.start({
    nodes: names,
    clock: hostClock,
    client: (node) => cluster.client(node),
    disks,
    history,
    selfInjected: told.means,
    machine,
  });
  closing.add("the target's extension", extension.close);
  const harmed = harmOf({
    ...{ nodes: names, processes, disks, links, extended, turns, history },
    own: (name) => told.means(name),
    others: {
      ...outsiders,
      [memoryLimited.name]: limitedMemory(serverOf),
      [processorTaken.name]: {
        lift: async () => undefined,
        account: async (node) => ({ ...threadTimesOf(nodeOf(node).identity().pid) }),
      },
    },
    lives: (process) => stateOf(process) !== 'gone',
  });
  const living = (): readonly ProcessIdentity[] =>
    nodes.filter(({ state }) => state() !== 'gone').map(({ identity }) => identity());
  /** One that is gone is asked too, where it was last: only silence says that nobody has survived it. */
  const lastEndpointOf = (found: NodeProcess): string | null => {
    const last = found.lastEndpoint();
    const isAnothers = nodes.some((other) => other !== found && other.endpoint() === last);
    return isAnothers ? null : last;
  };
  let isStopped = false;

  const cluster: Cluster = {
    nodes: names,
    tolerance: target.tolerance(size),
    clock: hostClock,
    random: createRandom(seed).stream('cluster'),
    processes,
    disks,
    harms: harmed,
    links,
    controls: extended.controls,

    client(node) {
      if (prepared.client === undefined) {
        throw new Error(`The target "${target.name}" has no client`);
      }
      const client = prepared.client({
        name: `client-${clients.length + 1}`,
        first: node.index,
        endpoints: () => nodes.map(({ endpoint }, index) => network.forClients(index, endpoint())),
      });
      clients.push(client);
      return client;
    },

    observe: (withinMs) =>
      Promise.all(nodes.map((found) => observeAt(found.node, lastEndpointOf(found), prepared, withinMs))),
    locate: (node) => ({ url: lastEndpointOf(nodeOf(node)), dataDirectory: nodeOf(node).specification.dataDirectory }),
    undo: (undo, lifted) => undoOn(undo, byName, harmed, lifted),
    uncared: () => (isStopped ? null : watchdog.lost()),
    residue: async () => (isStopped ? leftBehind(nodes, runtime, network) : harmed.residue()),

    async holdings() {
      const holdingsOf = holdingsNow();
      return new Map(
        nodes.flatMap((found) => {
          const held = found.state() === 'running' ? holdingsOf(found.identity(), found.endpoint()) : null;
          return held === null ? [] : [[found.node.name, held] as const];
        }),
      );
    },

    host: readHost(directory, probe, living, () => [...network.processes(), ...helpers.processes()]),

    async stop() {
      isStopped = true;
      await closing.now();
    },
  };
  return cluster;
}

async function observeAt(
  node: ClusterNode,
  endpoint: string | null,
  prepared: PreparedTarget,
  withinMs: number,
): Promise<Observation> {
  if (endpoint === null || prepared.observe === undefined) {
    return { node, answered: false };
  }
  try {
    return await prepared.observe(node, endpoint, withinMs);
  } catch {
    return { node, answered: false };
  }
}

/** What is there still of a cluster that was stopped. */
async function leftBehind(
  nodes: readonly NodeProcess[],
  runtime: Runtime,
  network: Network,
): Promise<readonly ResidueFinding[]> {
  const processes = await runtime.leftovers();
  const files = nodes.flatMap(({ node, specification: { harmFile: file } }) =>
    file !== undefined && existsSync(file)
      ? [{ kind: 'harm', what: `${file} holds harm of ${node.name}`, remedy: `rm ${file}` }]
      : [],
  );
  return [...processes, ...files, ...network.residue(processes)];
}
