import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { resolve } from 'node:path';
import type { OpenPort, ProcessIdentity } from '@qflow/core';
import {
  type Channel,
  channelTo,
  entryFile,
  findProgram,
  SMALL_HEAP_OPTION,
  sparingOptions,
  spawnProcess,
} from '@qflow/host';
import type { Address } from '../links/gate.ts';
import { systemPath } from '../linux/system-path.ts';
import type { Program } from '../network.ts';
import type { Exit } from './addresses.ts';
import type { HolderMethods } from './holder/main.ts';
import type { PrivateFilesRequest } from './holder/private-files.ts';

type Holder = Channel<HolderMethods>;

/** A network with only loopback. A port that a program opens in it appears on the tool's loopback too. */
export interface Namespace
  extends Pick<Holder, 'close'>,
    Pick<HolderMethods, 'refresh' | 'unnamed' | 'coverSocket' | 'intercept' | 'destinationOf' | 'hasListened'> {
  readonly holder: ProcessIdentity;
  readonly exits: readonly Exit[];
  /** False without nft: only lookups are reported. */
  readonly countsRefusals: boolean;
  /** A listener inside, for a process outside to serve. */
  listen(address: Address): Promise<Server>;
  /** Leads a connection that this process has accepted, and has not read from, to an address inside. */
  admit(address: Address, socket: Socket): void;
  /** Opens a port on the tool's loopback that leads to an address inside. The holder accepts there, so this process has no work with it. */
  openEntrance(address: Address): Promise<OpenPort>;
  /** Runs a program inside as root, with the same pid. @throws Error once the holder has ended */
  enter(program: Program): Program;
  /** Gives a program that has entered its user and its directory back. */
  asUser(program: Program, directory?: string): Program;
}

export interface NamespaceOptions {
  /** A user namespace has a single user, so root goes without one: its programs may switch to another user. */
  readonly isPrivileged: boolean;
  readonly mark?: string;
  /** Makes it a sandbox. */
  readonly files?: PrivateFilesRequest | undefined;
}

/** Its `cause` is the reason alone. */
const failure = (cause: string) => new Error(`The network namespace of a node fails: ${cause}`, { cause });

/** A node may have a PATH of its own, so the tool is named by its full path. */
const behind = (tool: string, options: readonly string[], { executable, arguments: words }: Program): Program => ({
  executable: findProgram(tool, systemPath()) ?? tool,
  arguments: [...options, '--', executable, ...words],
});

export async function openNamespace(
  egress: Parameters<HolderMethods['open']>[0],
  { isPrivileged, files, ...marked }: NamespaceOptions,
): Promise<Namespace> {
  const spaces = (...ofUser: string[]) => ['--net', '--mount', ...(isPrivileged ? [] : ['--user', ...ofUser])];
  const { child, identity } = await spawnProcess({
    ...behind('unshare', [...spaces('--map-root-user'), '--propagation=slave'], {
      executable: process.execPath,
      arguments: [
        ...sparingOptions,
        ...(files ? [SMALL_HEAP_OPTION] : []),
        entryFile(import.meta.url, 'deployment/egress/holder/main.js'),
      ],
    }),
    // `nft -i` would write its history to the user's home.
    environment: { PATH: systemPath(), HOME: '/dev/null' },
    ...marked,
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const { call, close, events, ended } = channelTo<HolderMethods>(child, { failure });
  let endReason: string | undefined;
  void ended.then((reason) => {
    endReason = reason;
  });
  events.on('listening', (address: Address) => mirror(address, call));
  const opened = await call('open', egress, files ?? null).catch((error) => close().then(() => Promise.reject(error)));
  const ownUser = isPrivileged ? [] : [`--map-user=${process.getuid?.()}`, `--map-group=${process.getgid?.()}`];

  return {
    ...opened,
    holder: identity,
    // The rest goes with the data of the deployment.
    close: () =>
      close().finally(() => files && rm(files.scratch, { recursive: true, force: true }).catch(() => undefined)),
    refresh: () => call('refresh'),
    unnamed: () => call('unnamed'),
    listen: (address) => call('listen', address),
    admit: (address, socket) => admit(address, socket, call),
    async openEntrance(address) {
      const server = createServer((early) => early.resetAndDestroy());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const { port } = server.address() as AddressInfo;
      await call('openEntrance', address, server).finally(() => server.close());
      return { port, close: () => void call('closeEntrance', port).catch(() => undefined) };
    },
    coverSocket: (path) => call('coverSocket', path),
    intercept: (port) => call('intercept', port),
    destinationOf: (sourcePort) => call('destinationOf', sourcePort),
    hasListened: (port) => call('hasListened', port),
    enter(program) {
      // Its pid may belong to a process in the machine's network by now.
      if (endReason !== undefined) throw failure(endReason);
      return behind('nsenter', [`--target=${identity.pid}`, ...spaces('--preserve-credentials')], program);
    },
    asUser: (program, directory = '.') => behind('unshare', [...ownUser, `--wd=${resolve(directory)}`], program),
  };
}

function admit(address: Address, socket: Socket, call: Holder['call']): void {
  call('admit', address, socket).catch(() => socket.destroy());
}

/** Where the port is taken, the holder asks again after its next scan. */
function mirror(address: Address, call: Holder['call']): void {
  // Both processes accept until the holder has confirmed.
  const server = createServer({ pauseOnConnect: true }, (socket) => admit(address, socket, call));
  const close = (): void => void server.close();
  server.on('error', () => undefined).listen(address, () => call('serve', address, server).then(close, close));
}
