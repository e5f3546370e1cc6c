import {
  type Cluster,
  type ClusterNode,
  type LogLine,
  NodeDidNotStart,
  type Observation,
  type PreparedTarget,
} from '@qflow/core';
import { hostClock } from '@qflow/host';
import { onItsVolume } from '../disks/node-on-volume.ts';
import { type ExtensionSlot, extensionSlot } from '../extension-slot.ts';
import type { EgressPolicy } from './egress/policy.ts';
import { externalNode } from './external-node.ts';
import type { Infrastructure } from './infrastructure.ts';
import type { Program } from './network.ts';
import { followEvents } from './node-events.ts';
import { type NodeProcess, nodeProcess } from './node-process.ts';
import { type SelfHarm, selfHarm } from './self-harm.ts';
import { timedLog } from './timed-log.ts';

/** How often the nodes' events are brought into the history while the cluster runs. */
const readEventsEveryMs = 100;

export interface DeployedNodes {
  readonly nodes: readonly NodeProcess[];
  readonly extension: ExtensionSlot;
  readonly byzantine: Cluster['byzantine'];
  /** The faults that nodes inject into themselves. */
  readonly told: SelfHarm;
  logs(node: ClusterNode, sinceNs?: number): Promise<readonly LogLine[]>;
  /** The text counts as written now. */
  appendError(node: ClusterNode, text: string): void;
  /** Calls the listener at each exit, after which the node's pid and ports may be another program's. */
  onExit(listener: (node: string) => void): void;
}

/** Wires each node to the runtime, the network and the history. Starts none. */
export function deployedNodes(infrastructure: Infrastructure): DeployedNodes {
  const { request, closing, runtime, network, prepared, slots, logs, journal, watchdog, isolation } = infrastructure;
  const { target, history } = request;
  const extension = extensionSlot(target);
  const byzantine = target.toleratesByzantine ? new Set<string>() : undefined;
  const isHonest = (name: string, atNs: number): boolean => !byzantine?.has(name) && extension.isHonest(name, atNs);
  const exitListeners = [extension.onExit];

  const nodes: readonly NodeProcess[] = slots.map((slot, index) => {
    const { name } = slot.node;
    const isExternal = target.services?.some((service) => service.external && service.nodes.includes(name));
    const made = (isExternal || slot.specification.hasNoProcess ? externalNode : nodeProcess)({
      ...slot,
      runtime,
      terms: { ...target, startsWithinMs: slot.specification.startsWithinMs ?? target.startsWithinMs },
      logs,
      register: journal.register,
      uncared: () => watchdog.lost(),
      async wrap(command) {
        const onVolume = (program: Program) => slot.volume.wrap?.(program, command.directory) ?? program;
        return network.wrap(index, await isolation.wrap(command, onVolume));
      },
      onListening: (listening) => network.lead(index, listening),
      observe: (endpoint) => observeAt(slot.node, endpoint, prepared, 1_000),
      async onExit(exit) {
        for (const listener of exitListeners) listener(name);
        // Checks go by the order of the history, so a node's last events come before its exit.
        events[index]?.read();
        for (const output of outputs[index]!) output.onExit();
        const time = hostClock.nowNs();
        history.nodeEvent({
          node: name,
          event: 'process-exited',
          value: { ...exit },
          honest: !byzantine?.has(name),
          time,
        });
        network.leave(index);
        await told.forget(nodes[index]!);
      },
    });
    return withPreparation(onItsVolume(withPolicy(made, isolation.policyOf(slot.specification.egress)), history));
  });
  const told = selfHarm(nodes, prepared);

  const events = nodes.map(({ node, specification }) =>
    followEvents(specification.eventsFile, node.name, history, { ...extension, isHonest }),
  );
  const outputs = nodes.map(({ node }) =>
    (['out', 'err'] as const).map((stream) => timedLog(() => logs.find(node.name)?.[stream])),
  );
  const reading = setInterval(() => {
    for (const { poll } of outputs.flat()) poll();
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
    nodes,
    extension,
    byzantine,
    told,
    onExit: (listener) => exitListeners.push(listener),
    appendError({ name, index }, text) {
      logs.open(name).err.append(text);
      for (const { poll } of outputs[index]!) poll();
    },
    async logs({ index }, sinceNs) {
      const [out = [], err = []] = await Promise.all(outputs[index]!.map((output) => output.lines(sinceNs)));
      return [...out, ...err.map((line) => ({ ...line, isStderr: true }))].sort(
        (one, other) => one.timeNs - other.timeNs,
      );
    },
  };
}

/** The target prepares a start before a FUSE volume is mounted, since the node would not see later writes. */
function withPreparation(node: NodeProcess): NodeProcess {
  const { beforeStart } = node.specification;
  if (beforeStart === undefined) return node;
  async function start(...given: Parameters<NodeProcess['start']>): Promise<void> {
    if (node.state() === 'gone') {
      await node.exited();
      await beforeStart!().catch(({ message }: Error) => Promise.reject(new NodeDidNotStart(node.node, message)));
    }
    await node.start(...given);
  }
  return { ...node, start };
}

function withPolicy(node: NodeProcess, policy: EgressPolicy | undefined): NodeProcess {
  if (policy === undefined) return node;
  async function start(...given: Parameters<NodeProcess['start']>): Promise<void> {
    const endStart = await policy!.beginStart();
    await node.start(...given).finally(endStart);
  }
  return { ...node, start };
}

export async function observeAt(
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
