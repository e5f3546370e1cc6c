import { Server, type Socket } from 'node:net';
import { wrap } from '../hooks/wrap.ts';
import { isInApplication } from '../pause/state.ts';
import { followTool } from '../tool/channel.ts';
import { claim, isClaimed, release } from '../tool/claims.ts';

export interface Destination {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
}

const LOOPBACK = /^(localhost|(::ffff:)?127\.0\.0\.1|0\.0\.0\.0|::1?)$/;

const paths = new Set<string>();
const ofApplication = new WeakMap<Socket, boolean>();

export const addressOf = ({ host, port, path }: Destination): string => path || `${host || 'localhost'}:${port}`;
export const isLoopback = ({ host, path }: Destination): boolean => !path && LOOPBACK.test(host || 'localhost');

/** A Node.js process of the command listens there. */
export const isOwn = (to: Destination): boolean =>
  to.path ? paths.has(to.path) : isLoopback(to) && isClaimed(`server-${to.port}`);

export function watchListeners(): void {
  function note(this: Server) {
    const address = this.address();
    followTool();
    if (typeof address === 'string') {
      paths.add(address);
      this.once('close', () => paths.delete(address));
    } else if (address !== null) {
      const name = `server-${address.port}`;
      release(name);
      claim(name);
      this.prependOnceListener('close', () => release(name));
    }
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
