import { once } from 'node:events';
import { readdirSync, readlinkSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { resolve } from 'node:path';
import type { ProcessIdentity, ResidueFinding } from '@qflow/core';
import { channelTo, entryFile, findProgram, processesMarked, spawnProcess } from '@qflow/host';
import { tried } from '@qflow/host/child';
import { systemPath } from '../deployment/linux/system-path.ts';
import type { Network, OpenNetwork, Program } from '../deployment/network.ts';
import { addressOf } from './address.ts';
import { linkControl } from './link-control.ts';
import type { NetworkMethods, Way } from './network/main.ts';
import { linkPort, placesOf } from './network/places.ts';

/** A network namespace for each node, behind a bridge; all of it in a user namespace of its own, so that no privilege is needed. */
export const openNamespacedNetwork: OpenNetwork = async ({ names, services, mark, history }): Promise<Network> => {
  const places = placesOf(names);
  const { child, identity } = await spawnProcess({
    executable: 'unshare',
    arguments: [
      '--user',
      '--map-root-user',
      '--net',
      '--',
      process.execPath,
      entryFile(import.meta.url, 'namespaces/network/main.js'),
    ],
    environment: { PATH: systemPath() },
    mark,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });

  const { call, close } = channelTo<NetworkMethods>(child, {
    failure: (reason) => new Error(`The network of the cluster fails: ${reason}`),
  });

  /** A port here that leads to the API of a node: its socket is made here, and served there. */
  async function portOf(handOver: (server: Server) => Promise<void>): Promise<number> {
    const server = createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as { readonly port: number };
    await handOver(server);
    server.close();
    return port;
  }
  const serve = (index: number, way: Way) => portOf((server) => call('serve', index, way, server));

  try {
    const holders = await call('open', names);
    const spaces = holders.map((pid) => readlinkSync(`/proc/${pid}/ns/net`));
    const ports = await Promise.all(
      places.nodes.map(async (_, index) => ({
        clients: await serve(index, 'clients'),
        control: await serve(index, 'control'),
        peers: await serve(index, 'peers'),
      })),
    );
    for (const { nodes, fixedPort } of services ?? [])
      if (fixedPort !== undefined) await call('fixPort', names.indexOf(nodes[0]!), fixedPort);
    const peerWays = new Map<number, Way>();
    const base = (port: number): string => `127.0.0.1:${port}`;
    return {
      links: linkControl(call, identity, places, history),
      linkAddress(from, to) {
        if (from >= to && services === undefined) {
          throw new RangeError(`No link leads from node ${from} to node ${to}: of each pair, the lower index dials.`);
        }
        return { host: places.nodes[to]!.address, port: linkPort };
      },
      hostOf: (index) => places.nodes[index]!.address,
      wrap: (index, program) => inside(identity, holders[index]!, program),
      async lead(index, { link, endpoint }) {
        await call('lead', index, link, addressOf(endpoint));
        peerWays.set(index, addressOf(endpoint)?.port === link.port ? 'control' : 'peers');
        return moved(endpoint, base(ports[index]!.control));
      },
      peerAddress: (index) => ({ host: '127.0.0.1', port: ports[index]![peerWays.get(index) ?? 'control'] }),
      async clone(request) {
        const { number, pid } = await call('openClone', request);
        const port = await portOf((server) => call('serveClone', number, server));
        return {
          wrap: (program, directory) => inside(identity, pid, withMountsOf(pid, program, directory)),
          async lead({ link, endpoint }) {
            await call('leadClone', number, link, addressOf(endpoint));
            return moved(endpoint, base(port));
          },
          sent: () => call('sentByClone', number),
          close: () => call('closeClone', number),
        };
      },
      // Only jobs and tests dial from outside the namespaces.
      admit: (socket, _, to) => call('admit', to, socket),
      // Its ports are its own: nobody else ever listens there, and whoever survives it is still to be found.
      leave: () => undefined,
      forClients: (index, endpoint) => (endpoint === null ? null : moved(endpoint, base(ports[index]!.clients))),
      processes: () => processesMarked(mark),
      residue: (found) => processesIn(spaces).filter(({ what }) => !found.some((one) => one.what.includes(what))),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
};

/** `nsenter` becomes the program, with the same pid. */
const inside = (holder: ProcessIdentity, pid: number, { executable, arguments: words }: Program): Program => ({
  executable: 'nsenter',
  arguments: [
    `--user=/proc/${holder.pid}/ns/user`,
    `--net=/proc/${pid}/ns/net`,
    '--preserve-credentials',
    '--',
    executable,
    ...words,
  ],
});

/**
 * The directory is entered after the namespace, or the program could work beneath a mount. A clone also gets process ids of its own:
 * a lock file in its copy names the original, and has to look stale.
 */
function withMountsOf(pid: number, { executable, arguments: words }: Program, directory = '.'): Program {
  const [nsenter, unshare] = ['nsenter', 'unshare'].map((name) => findProgram(name, systemPath()) ?? name);
  const entered = [
    `--mount=/proc/${pid}/ns/mnt`,
    '--',
    unshare!,
    '--pid',
    '--kill-child',
    '--mount-proc',
    `--wd=${resolve(directory)}`,
  ];
  return { executable: nsenter!, arguments: [...entered, '--', executable, ...words] };
}

/** The same address, on another host and port; as it is where it names none, and nothing can lead to it. */
function moved(endpoint: string, base: string): string {
  if (addressOf(endpoint) === null) {
    return endpoint;
  }
  const { protocol, username, pathname, search } = new URL(endpoint);
  return `${protocol}//${username && `${username}@`}${base}${pathname === '/' ? '' : pathname}${search}`;
}

/** Processes in one of these network namespaces: each keeps it, with its devices and rules. */
function processesIn(spaces: readonly string[]): readonly ResidueFinding[] {
  return readdirSync('/proc').flatMap((pid) => {
    const space = /^\d+$/.test(pid) ? spaceOf(pid) : null;
    const index = space === null ? -1 : spaces.indexOf(space);
    return index < 0
      ? []
      : [
          {
            kind: 'namespaces',
            what: `process ${pid} is in the network namespace of n${index + 1}`,
            remedy: `kill -KILL ${pid}`,
          },
        ];
  });
}

const spaceOf = (pid: string): string | null => tried(() => readlinkSync(`/proc/${pid}/ns/net`)) ?? null;
