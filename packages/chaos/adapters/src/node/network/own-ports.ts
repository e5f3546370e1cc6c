import type { EventEmitter } from 'node:events';
import { Server, type Socket } from 'node:net';
import { quietly } from '../../quietly.ts';
import { wrap } from '../hooks/wrap.ts';
import { isInApplication, serving } from '../pause/state.ts';
import { followTool } from '../tool/channel.ts';
import { claim, isClaimed, release } from '../tool/claims.ts';
import { isUnderTests } from '../tool/settings.ts';
import { isLocal, nameOf } from './hosts.ts';

export interface Destination {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
}

/** The claims of this thread, which hold even where the shared folder cannot be written. */
const ports = new Set<string>();
const paths = new Set<string>();
const ofApplication = new WeakMap<Socket, boolean>();
/** The clients whose last write came from the context of a request that is over. */
const lateSenders = new Set<Socket>();

export const addressOf = ({ host, port, path }: Destination): string => path || `${nameOf(host)}:${port}`;
export const isLoopback = ({ host, path }: Destination): boolean => !path && isLocal(nameOf(host));

type Listener = 'server' | 'udp';

/** A process of the command listens there. */
export function isOwn(to: Destination, kind: Listener = 'server'): boolean {
  if (to.path) return paths.has(to.path);
  const name = `${kind}-${Number(to.port)}`;
  return isLoopback(to) && (ports.has(name) || isClaimed(name));
}

export function claimPort(listener: EventEmitter, kind: Listener, port: number): void {
  const name = `${kind}-${port}`;
  ports.add(name);
  release(name);
  quietly(() => claim(name));
  listener.prependOnceListener('close', () => {
    ports.delete(name);
    release(name);
  });
}

export function watchListeners(): void {
  function note(this: Server) {
    const address = this.address();
    if (isUnderTests) followTool();
    if (typeof address === 'string') {
      paths.add(address);
      this.once('close', () => paths.delete(address));
    } else if (address) claimPort(this, 'server', address.port);
  }
  wrap(Server.prototype, 'listen', (listen, args, server: Server) => {
    const result = listen(...args);
    // supertest connects before the event.
    if (server.listening) note.call(server);
    else server.prependOnceListener('listening', note);
    return result;
  });
}

/** Before each write to an own server, since a test and its application may share a pool of connections. */
export function noteSender(socket: Socket): void {
  const isApplication = isInApplication();
  if (isApplication || serving.getStore() === undefined) lateSenders.delete(socket);
  else if (!lateSenders.has(socket)) lateSenders.add(socket.once('close', () => lateSenders.delete(socket)));
  if (isApplication === isUsedByApplication(socket)) return;
  const isFirst = !ofApplication.has(socket);
  ofApplication.set(socket, isApplication);
  function note() {
    const name = `client-${socket.localPort}`;
    release(name);
    if (isApplication) claim(name);
    if (isFirst) socket.once('close', () => release(name));
  }
  if (socket.connecting) socket.prependOnceListener('connect', note);
  else note();
}

export const isUsedByApplication = (client: Socket): boolean => ofApplication.get(client) ?? false;
export const isFromApplication = (accepted: Socket): boolean => isClaimed(`client-${accepted.remotePort}`);

/** Whether the application may have sent this request after its response, as it does a webhook. A callback of the test looks the same. */
export const mayBeFromApplication = (accepted: Socket): boolean =>
  [...lateSenders].some(({ localPort }) => localPort === accepted.remotePort);
