import { CALL_TAP, cpuExhausted, type Environment, memoryLimited, slowed } from '@qflow/core';
import type { DeploymentOptions } from '@qflow/environments/containers';
import { createClosing, linkCapabilities, proxyCapabilities, relayCapabilities } from '@qflow/environments/containers';
import { hostClock } from '@qflow/host';
import { type Engine, openEngine } from '@qflow/host/programs';
import { openCluster } from './cluster.ts';
import { sidecarImage } from './image.ts';
import { openSite } from './site.ts';

const commands = {
  'processes.kill': 'docker kill',
  'processes.terminate': "docker stop, with the container's own signal and grace period",
  'processes.restart': 'docker start',
  'processes.pause': 'docker pause; undone by docker unpause',
  [slowed.name]: 'docker pause and docker unpause, in turns',
  [cpuExhausted.name]: 'docker update --cpu-quota; undone by the former value',
  [memoryLimited.name]: 'docker update --memory; undone by the former value',
  ...Object.fromEntries([CALL_TAP, ...proxyCapabilities].map((name) => [name, "a proxy in the caller's sidecar"])),
  ...Object.fromEntries(
    linkCapabilities.map((name) => [
      name,
      `an nftables rule in the receiver's network${relayCapabilities.includes(name) ? ', which leads packets through the sidecar' : ''}`,
    ]),
  ),
};

/** The containers of a Compose project, on the engine that the `docker` program uses. */
export function docker(options: Pick<DeploymentOptions, 'state'> = {}): Environment {
  let opened: Promise<Engine> | undefined;
  const connect = (): Promise<Engine> => (opened ??= openEngine());
  const images = new Map<string | undefined, string>();

  return {
    name: 'docker',
    offers: Object.keys(commands),
    commands,
    hostsServices: true,

    notes: ({ compose, sidecarImage: image = 'built on first use' }) =>
      compose === undefined
        ? []
        : [
            compose.deployment === undefined
              ? `Attaches to the Compose project "${compose.name}", and restores it. The data of the load stays there.`
              : compose.deployment.isReused
                ? 'The run starts Compose projects of its own, and removes them with their volumes. One that passed serves the next experiment.'
                : 'Each experiment gets a Compose project of its own, and removes it with its volumes.',
            ...(compose.deployment?.notes ?? []),
            `A sidecar with NET_ADMIN joins the network of each container (image: ${image}).`,
            "A keeper container removes the faults if this run is lost. It gets the engine's socket, which is as good as root there.",
            ...(compose.roles === undefined
              ? []
              : [
                  'Roles, as a first guess; a run adds the connections of its trial, and "services" overrides both:',
                  ...compose.roles.map((line) => `  ${line}`),
                ]),
          ],

    async unfit({ compose }) {
      if (compose === undefined) return 'Docker runs only a target with "compose"; see docs/testing/compose.md';
      return connect().then(
        () => null,
        ({ message }: Error) => message,
      );
    },

    async deploy(request) {
      request.history.startClock(hostClock);
      const [engine, named] = [await connect(), request.target.sidecarImage];
      const image = images.get(named) ?? (await sidecarImage(engine, named, request.signal));
      images.set(named, image);
      const closing = createClosing();
      try {
        return await openCluster(await openSite(request, { engine, image }, options, closing), closing);
      } catch (error) {
        await closing.now().catch((left: Error) => {
          throw new AggregateError([error, left], `${(error as Error).message}. ${left.message}`);
        });
        throw error;
      }
    },
  };
}
