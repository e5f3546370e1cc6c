import { clusterNodesOf, type DeployRequest, type PreparedTarget } from '@qflow/core';
import { type SchedulingProbe, startSchedulingProbe } from '@qflow/host';
import { FuseVolume } from '../disks/fuse-volume.ts';
import type { Closing } from './close-in-reverse.ts';
import { directoryVolume } from './directory-volume.ts';
import { Isolation } from './egress/isolation.ts';
import { tryEgressNamespace } from './egress/try-namespace.ts';
import { FixedPorts } from './fixed-ports.ts';
import { jobRunner } from './job.ts';
import type { Network, OpenNetwork, Program } from './network.ts';
import type { NodeProcess } from './node-process.ts';
import { processRuntime } from './process-runtime/process-runtime.ts';
import type { OpenRuntime, Runtime } from './runtime.ts';
import { type DeploymentOptions, type SafetyNet, spreadSafetyNet } from './safety-net.ts';
import type { OpenVolume, Volume } from './volume.ts';

/** The three choices that make an environment. */
export interface Platform {
  readonly network: OpenNetwork;
  /** Default: processes of this machine. */
  readonly runtime?: OpenRuntime;
  /** Default: plain directories. */
  readonly volume?: OpenVolume;
}

/** Everything that has to exist before the first node starts. */
export interface Infrastructure extends SafetyNet {
  readonly request: DeployRequest;
  readonly closing: Closing;
  readonly runtime: Runtime;
  readonly network: Network;
  readonly isolation: Isolation;
  readonly probe: SchedulingProbe;
  readonly prepared: PreparedTarget;
  readonly slots: readonly Pick<NodeProcess, 'node' | 'specification' | 'volume'>[];
}

export async function openInfrastructure(
  request: DeployRequest,
  options: DeploymentOptions,
  { network: openNetwork, runtime: openRuntime = processRuntime, volume: openVolume = directoryVolume }: Platform,
  closing: Closing,
): Promise<Infrastructure> {
  const { target, size, seed, history, runId, harmMs, ofWorker } = request;
  const net = await spreadSafetyNet(request, options, closing, () => runtime.killAll());
  const { directory, privateDirectory, mark } = net;
  const fixedPorts = new FixedPorts();
  const isolation = new Isolation(mark, fixedPorts);
  const runtime: Runtime = isolation.following(fixedPorts.following(openRuntime({ mark, size })));

  // The trial takes a while, and its result is needed only after the stores have their files.
  if (request.tapsCalls) void tryEgressNamespace();
  const nodes = clusterNodesOf(target, size);
  const names = nodes.map(({ name }) => name);
  closing.add('the fixed ports', async () => fixedPorts.close());
  // Before the network, whose links take any free port.
  await fixedPorts.listen(nodes, target.services, ofWorker?.sandbox !== undefined);
  const [network, probe] = await Promise.all([
    closing.hold(
      'the network',
      openNetwork({ names, services: target.services, mark, history, tapsCalls: request.tapsCalls ?? false }),
      (opened) => opened.close(),
    ),
    closing.hold('the scheduling probe', startSchedulingProbe(), (started) => started.stop()),
  ]);
  fixedPorts.leadInto(network);
  isolation.leadInto(network);
  closing.add('the network namespaces', () => isolation.close());

  const { linkAddress, hostOf } = network;
  const run = jobRunner(runtime, isolation, net, request.signal);
  const { tapsCalls } = request;
  const prepared = await target.prepare({
    size,
    seed,
    directory,
    privateDirectory,
    linkAddress,
    hostOf,
    runId,
    harmMs,
    tapsCalls,
    run,
  });
  closing.add("the target's connections", async () => prepared.close?.());
  const specifications = nodes.map(({ index }) => {
    const specification = prepared.command?.(index);
    if (specification === undefined)
      throw new Error(`The target "${target.name}" has no command that starts a node as a process`);
    return specification;
  });
  isolation.register(
    specifications.flatMap(({ egress }) => egress ?? []),
    ofWorker === undefined,
  );
  const sandbox = ofWorker?.sandbox && (await isolation.openSandbox(ofWorker.sandbox, directory));
  if (sandbox && 'why' in sandbox) throw new Error(sandbox.why);
  const slots = await Promise.all(
    nodes.map(async (node) => {
      const specification = specifications[node.index]!;
      const { dataDirectory, egress, hasNoProcess } = specification;
      // It opens while the dependencies start. The start of the node reports a failure.
      const namespace = isolation.namespaceOf(hasNoProcess ? undefined : egress);
      namespace.catch(() => undefined);
      const enter = (program: Program) => network.wrap(node.index, program);
      const opening: Promise<Volume> = request.fuseDisks?.includes(node.name)
        ? namespace.then((own) => new FuseVolume({ directory: dataDirectory, mark, enter: own?.enter ?? enter }))
        : openVolume(node, dataDirectory);
      const volume = await closing.hold(`the volume of ${node.name}`, opening, (opened) => opened.close());
      return { node, specification, volume };
    }),
  );
  return { ...net, request, closing, runtime, network, isolation, probe, prepared, slots };
}
