import {
  type Client,
  type Cluster,
  clusterNodesOf,
  harming,
  type ProcessIdentity,
  restartTimeoutMs,
  startTimeoutMs,
} from '@qflow/core';
import type { Closing } from '@qflow/environments/containers';
import { type ContainerLinks, linkMeans } from '@qflow/environments/containers';
import { hostClock, identityText, readHost, startSchedulingProbe, untilReady } from '@qflow/host';
import { createRandom } from '@qflow/simulation';
import { openAccess } from './access.ts';
import { type Container, followContainer } from './container.ts';
import { openVolumes } from './folders.ts';
import { stateOf } from './inspection.ts';
import { lifecycle } from './lifecycle.ts';
import { projectNetwork } from './network.ts';
import { containersOf, refuseFailed, type Site } from './project.ts';
import { resourceFaults } from './resources.ts';
import { saveLogs } from './site.ts';
import { labelled } from './sweep/sweep.ts';

/** Brings the project up or attaches to it, and resolves once it serves. */
export async function openCluster(site: Site, closing: Closing): Promise<Cluster> {
  const { engine, keeper, logs, request } = site;
  const { target, size, seed, runId, history, directory = '' } = request;
  const nodes = clusterNodesOf(target, size);
  const prepared = await target.prepare({ size, seed, directory, runId });
  const lost = new AbortController();
  let isStopped = false;
  const lose = (reason: string): unknown => isStopped || lost.abort(new Error(reason));
  void keeper.ended.then((reason) => lose(`the keeper container was lost, and its faults with it: ${reason}`));

  let containers: readonly Container[] = [];
  const network = projectNetwork(
    site,
    (name) => containers.find(({ node }) => node.name === name)?.latest(),
    lose,
    closing,
  );
  const { links } = network;
  const { inspections, startedAtMs } = await containersOf(site, network);
  const control = network.control();
  let restartsWithinMs = startTimeoutMs(target);
  containers = inspections.map((found, index) =>
    followContainer(site, nodes[index]!, found, {
      onChange: () => void followChange(links).catch(({ message }: Error) => lose(message)),
      onDoubt: lose,
      // A limit would outlive the exit, and hit the next incarnation.
      onExit: () => removeLimits(nodes[index]!.name),
    }),
  );
  const named = (name: string): Container => containers.find(({ node }) => node.name === name)!;
  const running = (process: ProcessIdentity): Container | undefined =>
    containers.find(
      (one) => stateOf(one.latest()) !== 'gone' && identityText(one.identity()) === identityText(process),
    );

  const resources = resourceFaults(site, containers);
  const ignore = (): undefined => undefined;
  const removeLimits = (name: string) =>
    Promise.all(Object.values(resources).map((means) => means?.lift(name, ignore, ignore)));

  const access = await closing.hold('the tunnels', openAccess(site, containers, network, prepared), ({ close }) =>
    close(),
  );
  const probe = await closing.hold('the scheduling probe', startSchedulingProbe(), (started) => started.stop());
  const { processes, restart } = lifecycle(site, containers, access, network.egress, () => restartsWithinMs);
  const paused = {
    lift: (name: string) => named(name).restore('pause'),
    on: async () =>
      (await Promise.all(nodes.map(processes.state))).flatMap((state, index) =>
        state === 'paused' ? [nodes[index]!.name] : [],
      ),
    remedy: (name: string) => `docker unpause ${named(name).id}`,
  };
  const harms = harming({
    means: { ...linkMeans(control), ...resources, 'processes.pause': paused },
    identityOf: processes.identityOf,
    lives: (process) => identityText(process) === identityText(links.holder('cut')!) || running(process) !== undefined,
    history,
  });
  const clients: Client[] = [];
  /** An exit that is still being recorded belongs in the history. */
  const exitsRecorded = () => Promise.allSettled(containers.map(({ refresh }) => refresh()));

  const cluster: Cluster = {
    nodes,
    tolerance: target.tolerance(size),
    services: target.services,
    clock: hostClock,
    random: createRandom(seed).stream('cluster'),
    processes: { ...processes, state: async (node) => (isStopped ? 'gone' : processes.state(node)) },
    links: control,
    harms,
    lost: lost.signal,
    uncared: () => (lost.signal.reason as Error | undefined)?.message ?? null,
    observe: (withinMs) => Promise.all(containers.map((container) => access.observe(container, withinMs))),
    locate: ({ name }) => ({ url: access.url(named(name)) }),
    logs: async ({ name }, sinceNs = -Infinity) =>
      (await logs.read(named(name).id)).filter(({ timeNs }) => timeNs >= sinceNs),
    host: readHost(directory, probe, () => []),

    ...(site.project.deployment && {
      egress: network.egress,
      hasBothEnds: async ({ name }, port) => (await links.sidecar(name)).call('hasBothEnds', port),
    }),

    async openFolders(own) {
      const folders = openVolumes(
        site,
        own.map(({ name }) => named(name)),
        containers,
      );
      closing.add('the agent of the volumes', folders.close);
      return folders;
    },

    client({ index: first }) {
      const endpoints = () =>
        containers.map((one) => (network.egress.isExposed(one.node.name) ? null : access.endpoint(one)));
      clients.push(prepared.client!({ name: `client-${clients.length + 1}`, first, endpoints }));
      return clients.at(-1)!;
    },

    async undo(undo, lifted) {
      // The keeper and the sidecars then remove their faults by themselves, and `stop` verifies that.
      if (lost.signal.aborted) return;
      if (undo.undo === 'lift') await harms.lift(undo, lifted);
      if (undo.undo === 'processes.resume') await running(undo.process)?.restore('pause');
      if (undo.undo !== 'processes.start') return;
      const { node } = named(undo.node);
      if ((await processes.state(node)) === 'gone') await restart(node, lifted);
    },

    async residue() {
      if (!isStopped) return lost.signal.aborted ? [] : harms.residue();
      const remedy = 'qflow-chaos recover --env docker';
      return (await labelled(engine, site.id)).map(({ kind, name }) => ({ kind, what: `${name} is left`, remedy }));
    },

    async flush() {
      await saveLogs(site).catch(ignore);
      await exitsRecorded();
    },

    async stop() {
      isStopped = true;
      for (const client of clients) client.close();
      await exitsRecorded();
      keeper.events.removeAllListeners();
      await closing.now();
    },
  };

  await keeper.call(
    'follow',
    containers.map(({ id }) => id),
  );
  await untilServing(site, cluster, containers);
  if (startedAtMs !== null) restartsWithinMs = restartTimeoutMs(target, performance.now() - startedAtMs);
  await network.serve();
  for (const container of containers) container.setServing(true);
  await refuseFailed(site, await Promise.all(containers.map(({ refresh }) => refresh())));
  return { ...cluster, restartsWithinMs };
}

/** A sidecar cannot join a container that has just exited again. The event of that exit arrives before long. */
async function followChange(links: ContainerLinks, attempts = 4): Promise<void> {
  try {
    await links.refresh();
  } catch (error) {
    if (attempts === 1) throw error;
    await hostClock.sleep(250);
    await followChange(links, attempts - 1);
  }
}

/** Until then a restart policy may help a service that starts before its dependency, as it does with `up`. */
function untilServing(site: Site, cluster: Cluster, containers: readonly Container[]): Promise<void> {
  const observe: Cluster['observe'] = async (withinMs) => {
    site.request.signal?.throwIfAborted();
    await refuseFailed(site, await Promise.all(containers.map(({ refresh }) => refresh())));
    return cluster.observe(withinMs);
  };
  return untilReady({ ...cluster, observe }, () => undefined, startTimeoutMs(site.request.target));
}
