import { mkdir } from 'node:fs/promises';
import { type Cluster, type DeployRequest, harming, startTimeoutMs } from '@qflow/core';
import { type Closing, createClosing, linkMeans } from '@qflow/environments/containers';
import { hostClock, identityText, readHost, startSchedulingProbe, untilReady } from '@qflow/host';
import { createRandom } from '@qflow/simulation';
import { labelsOfOptedIn } from './discover.ts';
import { podLogs } from './logs.ts';
import type { Pod, ServiceObject } from './objects.ts';
import { PodControl } from './pod-control.ts';
import { PodEvents } from './pod-events.ts';
import { podLinks } from './pod-links.ts';
import { openRoutes } from './routes.ts';
import type { Session } from './session.ts';
import { settle } from './settle.ts';

/** The pods of a session as the cluster of one experiment. */
export async function deployOn(session: Session, request: DeployRequest): Promise<Cluster> {
  const closing = createClosing();
  try {
    const cluster = await assemble(session, request, closing);
    await untilReady(cluster, () => void request.signal?.throwIfAborted(), startTimeoutMs(request.target));
    return cluster;
  } catch (error) {
    await closing.now().catch(() => undefined);
    throw error;
  }
}

async function assemble(session: Session, request: DeployRequest, closing: Closing): Promise<Cluster> {
  const { target, size, seed, runId, history, directory = '.' } = request;
  const { kubectl, watch, options, spawnBeside } = session;
  const startsWithinMs = startTimeoutMs(target);
  const lost = new AbortController();
  const onLost = (reason: string): void => lost.abort(new Error(reason));
  const signal = AbortSignal.any([lost.signal, ...(request.signal === undefined ? [] : [request.signal])]);
  history.startClock(hostClock);

  const [relay, services, prepared, probe] = await Promise.all([
    closing.hold('the relay', session.relay.connect(onLost, signal), ({ close }) => close()),
    kubectl.list<ServiceObject>('services'),
    target.prepare({ size, seed, runId }),
    closing.hold('the scheduling probe', startSchedulingProbe(), (opened) => opened.stop()),
    mkdir(directory, { recursive: true, mode: 0o700 }),
    options.namespace === undefined ? null : labelsOfOptedIn(kubectl),
  ]);
  const replicas = await settle(session, startsWithinMs, signal);
  session.replicas = replicas;
  const nodes = replicas.map(({ node }) => node);
  const logs = podLogs(kubectl);
  closing.add('the logs', logs.close);
  const links = podLinks({ replicas, services, history, spawnBeside, onLost });
  closing.add('the rules', () => links.close());

  const events = new PodEvents({ replicas, pods: watch.items, history, onInterference: onLost });
  const onBroken = ({ message }: Error): void => onLost(`the pods cannot be followed: ${message}`);
  const onChange = (pod: Pod): void => {
    events.changed(pod);
    links.refresh().catch(onBroken);
  };
  watch.on('change', onChange).on('broken', onBroken);
  closing.add('the events', async () => watch.off('change', onChange).off('broken', onBroken));

  // Pods get sidecars only where the experiment needs them. Without any, no traffic is counted.
  const usesLinks = request.needs?.some((need) => need.startsWith('links.')) === true;
  if (usesLinks) await Promise.all(nodes.map(({ name }) => links.sidecar(name))).then(links.refresh);

  const hasLinkRules = async () => (await links.rules()).length > 0;
  const pods = new PodControl({
    session,
    replicas,
    events,
    history,
    startsWithinMs,
    signal,
    hasLinkRules,
    keepLogs: logs.keep,
    onLost,
  });
  closing.add('the pauses', () => Promise.all(nodes.map((node) => pods.resume(node))));
  const paused = async () => replicas.filter(({ pause }) => pause !== undefined).map(({ node }) => node.name);
  const named = (name: string) => nodes.find((node) => node.name === name)!;
  const harms = harming({
    means: { ...linkMeans(links), 'processes.pause': { on: paused, lift: (node) => pods.resume(named(node)) } },
    identityOf: (node) => pods.identityOf(node),
    lives: (process) =>
      identityText(process) === identityText(links.holder('cut')!) ||
      replicas.some(({ status, pause }) => [status?.containerID, pause?.containerId].includes(process.startTime)),
    history,
  });
  const host = readHost(directory, { ...probe, read: () => Math.max(probe.read(), relay.stalledMs()) }, () => []);

  return {
    ...(await openRoutes({
      replicas,
      services,
      agent: relay.agent,
      scheme: options.scheme ?? 'http',
      prepared,
      closing,
    })),
    nodes,
    tolerance: target.tolerance(size),
    services: target.services,
    clock: hostClock,
    random: createRandom(seed).stream('cluster'),
    processes: pods,
    controls: { pods },
    ...(usesLinks ? { links } : {}),
    harms,
    host,
    lost: lost.signal,
    logs: ({ index }) => logs.read(replicas[index]!),
    residue: () => harms.residue(),
    stop: closing.now,

    async undo(undo, lifted) {
      if (undo.undo === 'processes.start') return pods.untilRestarted(named(undo.node), lifted);
      if (undo.undo === 'processes.resume') {
        const { node, pause } = replicas[undo.process.pid - 1]!;
        // The undo of an earlier container's pause must not end this one.
        return pause?.containerId === undo.process.startTime ? pods.resume(node) : undefined;
      }
      // The containers belong to Kubernetes, and the run has started none.
      if (undo.undo === 'processes.end') return;
      if (undo.undo !== 'lift') throw new Error(`Kubernetes has no undo "${undo.undo}"`);
      // Rules that are out of reach expire, so they are no leftovers.
      await harms.lift(undo, lifted).catch(async ({ message }: Error) => {
        onLost(`${undo.on} could not be removed, and expires by itself: ${message}`);
        await links.close();
      });
    },
  };
}
