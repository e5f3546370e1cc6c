import { existsSync } from 'node:fs';
import type { Cluster, ProcessIdentity, ResidueFinding } from '@qflow/core';
import { hostClock, readHost } from '@qflow/host';
import { createRandom } from '@qflow/simulation';
import { fileServersOf } from '../disks/volume-control.ts';
import { nodeNamed } from '../node-named.ts';
import { clientsOf } from './clients.ts';
import { type DeployedNodes, observeAt } from './deployed-nodes.ts';
import { egressControl } from './egress/egress-control.ts';
import { faultControls } from './fault-controls.ts';
import { helperPrograms } from './helpers.ts';
import type { Infrastructure } from './infrastructure.ts';
import type { NodeProcess } from './node-process.ts';
import { undoOn } from './undo.ts';
import { reachedOn } from './volume.ts';

/** The deployment as a run sees it. */
export function deployedCluster(infrastructure: Infrastructure, deployed: DeployedNodes): Cluster {
  const { request, closing, directory, mark, journal, watchdog, runtime, network, probe, prepared } = infrastructure;
  const { target, size, seed } = request;
  const { nodes, byzantine } = deployed;
  const endpoints = () =>
    nodes.map(({ node, endpoint }) => network.forClients(node.index, byzantine?.has(node.name) ? null : endpoint()));
  const client = clientsOf(target, prepared, closing, endpoints);
  const helpers = helperPrograms(prepared, mark, (process) => journal.registerEnd(process));
  const controls = faultControls(infrastructure, deployed, { client, startHelper: helpers.startHelper });
  const byName = (name: string): NodeProcess => nodeNamed(nodes, name);
  const living = (): readonly ProcessIdentity[] =>
    nodes.filter(({ state }) => state() !== 'gone').map(({ identity }) => identity());
  /** One that is gone is asked too, where it was last: only silence says that nobody has survived it. */
  const lastEndpointOf = (found: NodeProcess): string | null => {
    const last = found.lastEndpoint();
    const isAnothers = nodes.some((other) => other !== found && other.endpoint() === last);
    return isAnothers ? null : last;
  };
  let isStopped = false;

  return {
    nodes: nodes.map(({ node }) => node),
    tolerance: target.tolerance(size),
    services: target.services,
    byzantine,
    clock: hostClock,
    random: createRandom(seed).stream('cluster'),
    ...controls,
    client,
    logs: deployed.logs,
    appendError: deployed.appendError,
    flush: async () => infrastructure.logs.flush(),
    egress: egressControl(nodes, infrastructure.isolation),
    openSandbox: (wanted) => infrastructure.isolation.openSandbox(wanted, directory),
    observe: (withinMs) =>
      Promise.all(
        nodes.map((found) =>
          found.specification.isWorker === true
            ? { node: found.node, answered: found.state() === 'running' }
            : observeAt(found.node, lastEndpointOf(found), prepared, withinMs),
        ),
      ),
    locate: ({ name }) => ({ url: lastEndpointOf(byName(name)), dataDirectory: reachedOn(byName(name).volume) }),
    undo: (undo, lifted) => undoOn(undo, byName, controls.harms, lifted, runtime.undo),
    uncared: () => (isStopped ? null : watchdog.lost()),
    residue: async () => (isStopped ? leftovers(infrastructure) : controls.harms.residue()),
    host: readHost(directory, probe, living, () => [
      ...network.processes(),
      ...infrastructure.isolation.processes(),
      ...helpers.processes(),
      ...fileServersOf(nodes),
    ]),

    async stop() {
      isStopped = true;
      await closing.now();
    },
  };
}

async function leftovers({ runtime, network, slots }: Infrastructure): Promise<readonly ResidueFinding[]> {
  const processes = await runtime.leftovers();
  const files = slots.flatMap(({ node, specification: { harmFile: file } }) =>
    file !== undefined && existsSync(file)
      ? [{ kind: 'harm', what: `${file} holds a fault of ${node.name}`, remedy: `rm ${file}` }]
      : [],
  );
  return [...processes, ...files, ...network.residue(processes)];
}
