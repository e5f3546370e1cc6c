import {
  type Cluster,
  type ClusterNode,
  clusterNodesOf,
  type DeployRequest,
  harming,
  type Observation,
  type PreparedTarget,
  type ProcessControl,
  slowed,
  startTimeoutMs,
  type Target,
} from '@qflow/core';
import {
  hostClock,
  identityOf,
  isAnyStopped,
  membersOf,
  nodesToStart,
  readHost,
  startSchedulingProbe,
  stateDirectory,
  stateOf,
  undoProcess,
  untilReady,
} from '@qflow/host';
import { createRandom } from '@qflow/simulation';
import { clientsOf } from '../../deployment/clients.ts';
import { type Closing, createClosing } from '../../deployment/close-in-reverse.ts';
import { processControl } from '../../deployment/process-control.ts';
import { type DeploymentOptions, spreadSafetyNet } from '../../deployment/safety-net.ts';
import { undoOn } from '../../deployment/undo.ts';
import { nodeNamed } from '../../node-named.ts';
import { slowing } from '../../turns.ts';
import { type AttachedNode, type AttachedNodeOptions, attachedNode } from './attached-node.ts';
import { planRestart } from './restart-plan.ts';
import { AttachRefused, identified } from './validate.ts';

/** Attaches to processes that run already: they are harmed and restored, never ended. */
export async function attach(request: DeployRequest, options: DeploymentOptions = {}): Promise<Cluster> {
  request.history.startClock(hostClock);
  const closing = createClosing();
  try {
    const cluster = await attached(request, options, closing);
    request.signal?.throwIfAborted();
    await untilReady(cluster, () => undefined, startTimeoutMs(request.target));
    return cluster;
  } catch (error) {
    await closing.now().catch((left: Error) => {
      throw new AggregateError([error, left], `${(error as Error).message}. ${left.message}`);
    });
    throw error;
  }
}

/** For a plan: the way in which each running node would be restarted after a kill. */
export function describeRestarts(target: Target, { state = stateDirectory() }: DeploymentOptions): readonly string[] {
  const processes = target.attached?.processes ?? [];
  return clusterNodesOf(target, processes.length).flatMap(({ name, index }) => {
    const meant = processes[index];
    const identity = meant?.start === undefined ? null : identityOf(meant.pid);
    if (meant === undefined || identity === null) return [];
    const plan = planRestart({ ...identity, reach: 'descendants' }, meant, state);
    return [`${name} ${'refusal' in plan ? `is not killed: ${plan.refusal}` : `is restarted ${plan.summary}`}`];
  });
}

async function attached(request: DeployRequest, options: DeploymentOptions, closing: Closing): Promise<Cluster> {
  const { target, size, seed, history, undoJournal } = request;
  const nodes: AttachedNode[] = [];
  const releases: (() => void)[] = [];
  closing.add('the pipes of output', async () => {
    for (const release of releases) release();
  });
  const net = await spreadSafetyNet(request, options, closing, () => restore(nodes, undoJournal));
  await net.watchdog.watching;
  const probe = await closing.hold('the scheduling probe', startSchedulingProbe(), (started) => started.stop());
  const prepared = await target.prepare({ size, seed, directory: net.directory, runId: request.runId });
  const shared = {
    net,
    state: options.state ?? stateDirectory(),
    startsWithinMs: startTimeoutMs(target),
    atEnd: (release: () => void) => releases.push(release),
  };
  nodes.push(...(await identifiedNodes(prepared, target, size, shared)));
  closing.add('the watch for exits', watchExits(nodes, prepared, history));
  const nodeOf = ({ index }: ClusterNode): AttachedNode => nodes[index]!;
  const control = processControl(nodeOf, history);
  const turns = slowing((node) => nodeOf(node).instance().turns());
  closing.add('the turns', async () => turns.close());
  const harmed = harming({
    means: { [slowed.name]: turns },
    identityOf: (node) => nodeOf(node).identity(),
    lives: (process) => stateOf(process) !== 'gone',
    history,
  });
  const processes = undoable(control, nodeOf, undoJournal);
  const byName = (name: string): AttachedNode => nodeNamed(nodes, name);
  const client = clientsOf(target, prepared, closing, () => nodes.map(({ endpoint }) => endpoint()));
  let isStopped = false;

  return {
    nodes: nodes.map(({ node }) => node),
    tolerance: target.tolerance(size),
    services: target.services,
    clock: hostClock,
    random: createRandom(seed).stream('cluster'),
    processes,
    harms: harmed,
    client,

    observe: (withinMs) => Promise.all(nodes.map((node) => observe(node, prepared, withinMs))),
    locate: (node) => ({ url: nodeOf(node).address }),
    undo: (undo, lifted) => undoOn(undo, byName, harmed, lifted),
    uncared: () => (isStopped ? null : net.watchdog.lost()),
    residue: async () => nodes.flatMap(residueOf),

    host: readHost(net.directory, probe, () => nodes.map((node) => node.identity())),

    async stop() {
      isStopped = true;
      await closing.now();
    },
  };
}

/** All are told apart before the first is written down: one that is not what was meant leaves the others alone. */
async function identifiedNodes(
  prepared: PreparedTarget,
  target: Target,
  size: number,
  shared: Pick<AttachedNodeOptions, 'net' | 'state' | 'startsWithinMs' | 'atEnd'>,
): Promise<readonly AttachedNode[]> {
  const found = clusterNodesOf(target, size).map((node) => {
    const meant = prepared.attach?.(node.index);
    if (meant === undefined) {
      throw new Error(`The target "${target.name}" does not say which process ${node.name} is`);
    }
    return { node, meant, identity: identified(node, meant) };
  });
  const families = found.map(({ node, identity }) => ({
    node,
    pids: membersOf({ ...identity, reach: 'descendants' }).map(({ pid }) => pid),
  }));
  for (const { node, meant } of found) {
    const twin = found.find((other) => other.node !== node && other.meant.pid === meant.pid);
    if (twin !== undefined) {
      throw new AttachRefused(node, meant.pid, `it is ${twin.node.name} already`);
    }
    const parent = families.find((other) => other.node !== node && other.pids.includes(meant.pid));
    if (parent !== undefined) {
      throw new AttachRefused(
        node,
        meant.pid,
        `${parent.node.name} has started it, and would get every fault together with it`,
      );
    }
  }
  return Promise.all(
    found.map(({ node, meant, identity }) =>
      attachedNode({
        node,
        meant,
        identity,
        ...shared,
        observe: () => observeAt(node, meant.endpoint, prepared, 1_000),
      }),
    ),
  );
}

const watchExitsEveryMs = 100;

/** Polls, since only a parent is told of an exit. The returned function ends the watch. */
function watchExits(nodes: readonly AttachedNode[], prepared: PreparedTarget, history: DeployRequest['history']) {
  async function report(found: AttachedNode): Promise<void> {
    const exit = found.unexpectedExit();
    const time = hostClock.nowNs();
    // A supervisor may have restarted the service first. Then our copy exits, for want of the port.
    if (exit === null || (await observe(found, prepared, 1_000)).answered) return;
    history.nodeEvent({ node: found.node.name, event: 'process-exited', value: { ...exit }, honest: true, time });
  }
  let reported: Promise<unknown> = Promise.resolve();
  const timer = setInterval(() => {
    reported = reported.then(() => Promise.all(nodes.map(report)));
  }, watchExitsEveryMs);
  return async (): Promise<void> => {
    clearInterval(timer);
    await reported;
  };
}

/** One that is stopped or gone is asked too: only silence says that nobody answers in its place. */
const observe = (found: AttachedNode, prepared: PreparedTarget, withinMs: number): Promise<Observation> =>
  prepared.observe === undefined
    ? // Where the target cannot ask, that the process runs is all there is to know.
      Promise.resolve({ node: found.node, answered: found.state() === 'running' })
    : observeAt(found.node, found.address, prepared, withinMs);

async function observeAt(
  node: ClusterNode,
  endpoint: string,
  prepared: PreparedTarget,
  withinMs: number,
): Promise<Observation> {
  try {
    return (await prepared.observe?.(node, endpoint, withinMs)) ?? { node, answered: true };
  } catch {
    return { node, answered: false };
  }
}

/** Ends nothing that this run could not start again: the undo has to be in the journal first. */
function undoable(
  control: ProcessControl,
  nodeOf: (node: ClusterNode) => AttachedNode,
  undoJournal: string | undefined,
): ProcessControl {
  const check = (node: ClusterNode): void => {
    const isRegistered = undoJournal !== undefined && nodesToStart(undoJournal).includes(node.name);
    const why = isRegistered ? nodeOf(node).refusal : 'no undo of it is written down';
    if (why !== null) {
      throw new Error(`${node.name} is not ended: ${why}`);
    }
  };
  return {
    ...control,
    async kill(node) {
      check(node);
      await control.kill(node);
    },
    async terminate(node) {
      check(node);
      return control.terminate(node);
    },
  };
}

const residueOf = ({ node, state, identity }: AttachedNode) =>
  state() === 'running' && !isAnyStopped(identity())
    ? []
    : [
        {
          kind: 'processes',
          what: `${node.name} (process ${identity().pid}) is ${state() === 'gone' ? 'gone' : 'stopped'}`,
          remedy: state() !== 'gone' ? `kill -CONT ${identity().pid}` : `start ${node.name} again`,
        },
      ];

/** As they were: what is stopped goes on, and what this run has killed runs again. Verified. */
async function restore(nodes: readonly AttachedNode[], undoJournal: string | undefined): Promise<void> {
  const killed = undoJournal === undefined ? [] : nodesToStart(undoJournal);
  await Promise.all(
    nodes.map(async (found) => {
      if (found.state() === 'gone' && killed.includes(found.node.name)) {
        await found.start();
      }
      await undoProcess({ undo: 'processes.resume', process: found.identity() });
    }),
  );
}
