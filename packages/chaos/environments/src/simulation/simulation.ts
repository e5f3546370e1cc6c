import {
  type Client,
  type Cluster,
  type ClusterNode,
  type DeployRequest,
  type Environment,
  EXTENSION_CONTROLS,
  harms,
  type Observation,
} from '@qflow/core';
import { untilReady } from '@qflow/host';
import { callRuleKinds } from '@qflow/links';
import type { Json } from '@qflow/ports';
import { createWorld, idealVoters, type WorldSettings } from '@qflow/simulation';
import { extensionSlot } from '../extension-slot.ts';
import { harmOf } from '../harm.ts';
import { nodeNamed } from '../node-named.ts';
import { slowing } from '../turns.ts';
import { clientLinks } from './client-links.ts';
import { imposeConditions, imposeDiskErrors, pastJump, worldOf } from './conditions.ts';
import { diskControl, processControl, selfHarm, simulatedTurns } from './controls.ts';
import { Watchdog } from './endless/watchdog.ts';
import { linkControl } from './link-control.ts';
import { countMemory } from './piles.ts';
import { renew } from './renewal.ts';
import { repeated } from './repeated.ts';
import { type SimulatedNode, simulatedNode } from './simulated-node.ts';
import { undoIn } from './undo.ts';
import { virtualClock } from './virtual-clock.ts';
import { watching } from './watching.ts';

/** What the world is like, besides its seed and size. */
export type SimulationOptions = Omit<WorldSettings, 'seed' | 'nodes' | 'calendarStartMs'>;

interface EndlessLimit {
  /** A run fails once its thread has used so much CPU time within one virtual millisecond. Nothing else may use that thread. */
  readonly endlessAfterCpuMs?: number;
}

/** All nodes in this process on virtual time: an hour costs seconds, and the same seed gives the same run. */
export function simulation({ endlessAfterCpuMs, ...options }: SimulationOptions & EndlessLimit = {}): Environment {
  const watchdog = () => (endlessAfterCpuMs === undefined ? undefined : Watchdog.ofThisThread(endlessAfterCpuMs));
  return {
    name: 'simulation',
    // It has no machines with programs of their own, and messages instead of packets.
    offers: harms
      .filter(
        ({ name, program, isOfMachine }) =>
          program === undefined && isOfMachine !== true && !/^links\.packet-(?!loss)/.test(name),
      )
      .map(({ name }) => name)
      .filter((name) => !callRuleKinds.some((kind) => name === `links.${kind}`))
      .concat(EXTENSION_CONTROLS),
    unfit: async () => null,
    guard: (phases) => watchdog()?.guard(phases) ?? phases(),
    deploy: (request) => deploy(request, { sharesWork: true, ...options }, watchdog()),
  };
}

async function deploy(request: DeployRequest, options: SimulationOptions, watchdog?: Watchdog): Promise<Cluster> {
  const { target, size, seed, history, conditions } = request;
  const asked = conditions === undefined ? {} : worldOf(conditions);
  const { horizon, knobs } = conditions?.limits ?? {};
  const prepared = await target.prepare({ size, seed, horizon, knobs });
  const needed: SimulationOptions = prepared.world ?? {};
  const transport = { ...needed.transport, ...options.transport, ...asked.transport };
  const machine = { ...needed.machine, ...options.machine, ...asked.machine };
  const world = createWorld({
    seed,
    nodes: size,
    crypto: idealVoters,
    ...needed,
    ...options,
    ...asked,
    transport,
    machine,
  });
  if (conditions !== undefined) imposeConditions(world, conditions);
  const renewals = conditions?.limits.renewals;
  const memory = renewals === undefined ? null : countMemory();
  let isOver = false;
  const clock = virtualClock(world, watchdog?.heartbeat());
  history.startClock(clock);
  const { inProcessClient, inProcessLog: log } = prepared;

  const toClients = clientLinks(world);
  const nodes = Array.from({ length: size }, (_, index): SimulatedNode => {
    const node = { name: `n${index + 1}`, index };
    const report = (event: string, value: Json): void =>
      history.nodeEvent({ node: node.name, honest: true, time: clock.nowNs(), event, value });
    return simulatedNode(node, world, prepared, clock, toClients, {
      started() {
        // An event at the time of the jump could make a dead node look alive.
        const jump = conditions === undefined ? null : pastJump(world, conditions, index);
        if (jump !== null) report('calendar-jumped', jump);
      },
      ended() {
        turns.forget(node.name);
        extension.onExit(node.name);
      },
      died: (cause) => report('died', cause),
    });
  });
  const nodeOf = (node: ClusterNode): SimulatedNode => nodes[node.index]!;
  const byName = (name: string): SimulatedNode => nodeNamed(nodes, name);

  const extension = extensionSlot(target);
  world.onTrace((traced) => {
    if (isOver) return;
    const time = Math.round(traced.atMs * 1e6);
    const node = nodes[traced.node]!;
    const { name } = node.node;
    const said = { node: name, honest: extension.isHonest(name, time), time };
    extension.onEvent({ node: name, event: traced.event, value: traced.value, time });
    history.nodeEvent({ node: name, honest: said.honest, time, event: traced.event, value: traced.value });
    const stop = node.armed();
    // Also while it is not armed: it counts what is rare.
    if (node.stopsAt(traced) && stop !== null) {
      history.nodeEvent({ ...said, event: 'armed-stop', value: { event: stop.event, nth: stop.nth, flushed: null } });
    }
  });

  const disks = diskControl(nodeOf, world, log, history);
  const links = linkControl({
    world,
    clients: toClients,
    clock,
    indexOf: (name) => nodes.find(({ node }) => node.name === name)?.node.index,
    history,
  });
  const clients: Client[] = [];
  const processes = processControl(nodeOf, history, {
    lastCalls: conditions?.limits.lastCalls ?? null,
    random: world.random.stream('deaths'),
    clock,
  });
  const turns = slowing((node) =>
    simulatedTurns(nodeOf(node), (delayMs, action) => world.clock.after(delayMs, action)),
  );
  const ask = repeated((index, question) => nodes[index]!.ask(question), {
    share: conditions?.limits.repeats ?? 0,
    random: world.random.stream('repeats'),
    world,
  });
  const rashness = world.random.stream('rash clients');
  const names = nodes.map(({ node }) => node);
  const selfInjected = (name: string) => selfHarm(name, nodes);
  const extended = extension.start({
    nodes: names,
    clock,
    client: (node) => cluster.client(node),
    disks,
    history,
    selfInjected,
  });
  const harmed = harmOf({
    ...{ nodes: names, processes, disks, links, extended, turns, history },
    own: selfInjected,
    lives: ({ pid, startTime }) =>
      [links.holder('cut'), ...nodes.filter((node) => node.state() !== 'gone').map((node) => node.identity())].some(
        (living) => living?.pid === pid && living.startTime === startTime,
      ),
  });
  let isStopped = false;

  const cluster: Cluster = {
    nodes: names,
    tolerance: target.tolerance(size),
    clock,
    random: world.random,
    processes,
    disks,
    harms: harmed,
    links,
    controls: extended.controls,

    client(node) {
      if (inProcessClient === undefined) {
        throw new Error(`The target "${target.name}" has no client for nodes in process`);
      }
      const name = `client-${clients.length + 1}`;
      const client = inProcessClient({
        name,
        signer: world.signer(name),
        isRash: rashness.unit() < (conditions?.limits.rashClients ?? 0),
        first: node.index,
        nodes: size,
        clock,
        after: clock.after,
        verifier: world.verifier,
        ask,
      });
      clients.push(client);
      return client;
    },

    observe: async () => nodes.map(observe),
    watch: watching(world, nodes),
    undo: (undo, lifted) => undoIn(undo, nodes, byName, harmed, lifted),
    residue: async () => (isStopped ? [] : harmed.residue()),
    holdings: async () =>
      new Map(
        nodes.flatMap((node) => {
          const held = node.holdings();
          return held === null ? [] : [[node.node.name, held] as const];
        }),
      ),
    async renew() {
      if (memory === null || renewals === undefined) return;
      // All that is judged else has happened.
      isOver = true;
      await renew({ world, nodes, clock, memory, history }, renewals);
    },
    host: async () => ({ cores: size, kernel: 'simulated', load: 0, starvedMs: 0 }),
    fingerprint: () => world.fingerprint(),

    async stop() {
      isStopped = true;
      memory?.end();
      await extension.close();
      for (const client of clients.splice(0)) {
        client.close();
      }
      for (const node of nodes) {
        if (node.state() !== 'gone') {
          node.crash();
        }
      }
    },
  };

  try {
    request.signal?.throwIfAborted();
    for (const node of nodes) {
      prepared.initializeDisk?.(node.node.index, world.node(node.node.index));
      node.start();
    }
    if (conditions !== undefined) imposeDiskErrors(world, conditions);
    await untilReady(cluster, () => nodes.find((node) => node.state() === 'gone')?.node);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function observe({ node, awake }: SimulatedNode): Observation {
  return awake()?.observe(node) ?? { node, answered: false };
}
