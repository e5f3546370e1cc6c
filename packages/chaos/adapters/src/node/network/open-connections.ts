// A connection that was allowed when it opened may be refused later, so each write to it is checked again.
import http2 from 'node:http2';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import { type Around, wrap } from '../hooks/wrap.ts';
import { isManagingContainers } from '../pause/state.ts';
import { checkForeign, isNamedPort, isOfChild, normalized, refusesForeign, routeOf } from './connections.ts';
import { type Destination, isOwn } from './own-ports.ts';

export interface Peer {
  readonly to: Destination;
  readonly kind: 'own' | 'service' | 'foreign';
}

export const peers = new WeakMap<Socket, Peer>();

function peerAt(to: Destination): Peer {
  if (routeOf(to) !== undefined) return { to, kind: 'service' };
  return { to, kind: isOwn(to) ? 'own' : isNamedPort(to) ? 'service' : 'foreign' };
}

const refusalOf = ({ kind, to }: Peer) =>
  kind === 'foreign' && refusesForeign(to) && !isOfChild(to) && !isManagingContainers() ? checkForeign(to) : undefined;

const notePeer: Around = (connect, args, socket) => {
  peers.set(socket, peerAt(normalized(args)[0]));
  return connect(...args);
};

const guardWrite: Around = (write, args, socket) => {
  const peer = peers.get(socket);
  // An early write comes here again once the socket has connected.
  const error = peer && !socket.connecting ? refusalOf(peer) : undefined;
  return error === undefined ? write(...args) : args[3](error);
};

const followUpgrade: Around = (connect, args) => {
  const peer = peers.get(args.find((one) => one?.socket)?.socket);
  const secure = connect(...args);
  if (peer !== undefined) peers.set(secure, peer);
  return secure;
};

/** A session of HTTP/2 writes past its socket. */
const guardSession: Around = (connect, args) => {
  const session = connect(...args);
  const { hostname, port, protocol } = typeof args[0] === 'string' ? new URL(args[0]) : args[0];
  const peer = peerAt({ host: hostname, port: port || (protocol === 'http:' ? 80 : 443) });
  wrap(session, 'request', (request, given) => {
    const error = refusalOf(peer);
    if (error !== undefined) throw error;
    return request(...given);
  });
  return session;
};

export function guardOpenConnections(): void {
  wrap(net.Socket.prototype, 'connect', notePeer);
  wrap(net.Socket.prototype, '_writeGeneric', guardWrite);
  wrap(tls, 'connect', followUpgrade);
  wrap(http2, 'connect', guardSession);
}
