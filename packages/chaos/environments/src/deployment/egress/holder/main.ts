import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Egress } from '@qflow/core';
import { isLoopback, serve } from '@qflow/host/child';
import { forward, leadTo } from '../../gateway.ts';
import type { Address } from '../../links/gate.ts';
import { type Exit, exitsOf, keyOf } from '../addresses.ts';
import type { Attempted } from '../attempts.ts';
import { coverSocket } from './cover-socket.ts';
import { type Firewall, openFirewall } from './firewall.ts';
import { Listeners } from './listeners.ts';
import { raiseLoopback } from './loopback.ts';
import { Names } from './names.ts';
import { PrivateFiles, type PrivateFilesRequest } from './private-files.ts';
import { coverSystemFiles } from './system-files.ts';

// Holds the network and mount namespaces of one node, or of one sandbox.
// Connections pass their border only over listeners that were made on the other side.

let exits: readonly Exit[];
let names: Names;
let listeners: Listeners;
let firewall: Firewall | undefined;
let listening: ReadonlyMap<string, Address> = new Map();
/** The listeners on the tool's loopback, by the address that they have on both sides. */
const entrances = new Map<string, Server>();
/** The listeners there that the tool has asked for, by their ports. */
const askedEntrances = new Map<number, Server>();
const refusedPorts = new Set<number>();
const sparedPorts = new Set<number>();
/** The ports that get an entrance. Undefined: all. */
let shownPorts: readonly number[] | undefined;

async function spare(ports: readonly number[]): Promise<void> {
  const fresh = [...new Set(ports)].filter((port) => !sparedPorts.has(port));
  for (const port of fresh) sparedPorts.add(port);
  if (fresh.length > 0) await firewall?.spare(fresh);
}

async function mirror(found: ReadonlyMap<string, Address>): Promise<void> {
  const addresses = new Map([...found].filter(([, { port }]) => shownPorts?.includes(port) !== false));
  await spare([...addresses.values()].map(({ port }) => port));
  listening = addresses;
  for (const [key, server] of entrances) {
    if (addresses.has(key)) continue;
    server.close();
    entrances.delete(key);
  }
  for (const [key, value] of addresses)
    if (!entrances.has(key)) process.send?.({ event: 'listening', value }, () => {});
}

async function refusedAddresses(): Promise<readonly Attempted[]> {
  const refused = ((await firewall?.refusals()) ?? []).filter(
    (one) => !exits.some((exit) => keyOf(exit) === keyOf(one)),
  );
  // A program may have dialled its own port just before it listened there.
  const fresh = refused.filter(({ host, port }) => isLoopback(host) && !refusedPorts.has(port));
  if (fresh.length > 0) await listeners.refresh();
  for (const { port } of fresh) refusedPorts.add(port);
  return refused
    .filter(({ host, port }) => !(isLoopback(host) && listeners.ports.has(port)))
    .map((one) => ({ ...one, host: nameOf(one.host) }));
}

const nameOf = (address: string): string => (isLoopback(address) ? 'localhost' : (names.nameOf(address) ?? address));

async function coverFiles(egress: Pick<Egress, 'routes' | 'trustFile'>, request?: PrivateFilesRequest): Promise<void> {
  const files = request && new PrivateFiles(request);
  await files?.build();
  await coverSystemFiles(egress, files?.root);
  await files?.cover();
}

const methods = {
  /** @param files makes it a sandbox, whose listeners stay hidden, except those at `ownPorts` */
  async open(egress: Pick<Egress, 'ports' | 'ownPorts' | 'routes' | 'trustFile'>, files?: PrivateFilesRequest | null) {
    const wanted = exitsOf(egress);
    [firewall] = await Promise.all([openFirewall(wanted), coverFiles(egress, files ?? undefined)]);
    shownPorts = files ? egress.ownPorts : undefined;
    await spare([...(egress.ownPorts ?? []), ...wanted.map(({ port }) => port)]);
    const countsRefusals = firewall !== undefined;
    exits = await raiseLoopback(wanted, countsRefusals);
    listeners = new Listeners(exits, mirror);
    names = new Names(egress.routes, countsRefusals);
    await names.listen();
    return { exits: exits.filter((exit) => !firewall?.redirected.includes(exit)), countsRefusals };
  },
  /** The tool gets the listener, and serves it. */
  async listen({ host, port }: Address): Promise<Server> {
    const server = createServer((early) => early.resetAndDestroy());
    await once(server.listen({ host, port }), 'listening');
    listeners.ignore({ host, port: (server.address() as AddressInfo).port });
    return server;
  },
  coverSocket,
  async intercept(port: number | null): Promise<void> {
    if (firewall === undefined)
      throw new Error('letting the calls of a start pass needs the program "nft" (apt-get install nftables)');
    await firewall.intercept(port ?? undefined);
  },
  /** Of an intercepted connection. `isInside`: a program of this namespace has only just begun to listen there. */
  async destinationOf(sourcePort: number): Promise<(Address & { readonly isInside: boolean }) | undefined> {
    const dialled = await firewall!.destinationOf(sourcePort);
    if (dialled === undefined) return undefined;
    if (isLoopback(dialled.host)) await listeners.refresh();
    const isInside = isLoopback(dialled.host) && listeners.ports.has(dialled.port);
    return { host: isInside ? dialled.host : nameOf(dialled.host), port: dialled.port, isInside };
  },
  async hasListened(port: number): Promise<boolean> {
    await listeners.refresh();
    return listeners.ports.has(port);
  },
  /** The server listens where the tool is. */
  serve(address: Address, server: Server): void {
    leadTo(server, address);
    if (listening.has(keyOf(address))) entrances.set(keyOf(address), server);
    else server.close();
  },
  /** The same for an address that nothing mirrors, until `closeEntrance`. */
  openEntrance(address: Address, server: Server): void {
    leadTo(server, address);
    askedEntrances.set((server.address() as AddressInfo).port, server);
  },
  closeEntrance(port: number): void {
    askedEntrances.get(port)?.close();
    askedEntrances.delete(port);
  },
  admit: (address: Address, socket: Socket): void => void forward(socket, address),
  refresh: () => listeners.refresh(),
  /** The lookups of a name count for the lowest port at which it was dialled. */
  async unnamed(): Promise<readonly Attempted[]> {
    const refused = (await refusedAddresses()).toSorted((one, other) => one.port! - other.port!);
    const lookups = names.lookups.all().map((one) => ({ ...refused.find(({ host }) => host === one.host), ...one }));
    return [...refused, ...lookups];
  },
};

export type HolderMethods = typeof methods;

serve(methods);
