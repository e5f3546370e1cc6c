import http2 from 'node:http2';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import type { OwnStore } from '../../contract.ts';
import { repeatsSetUp } from '../guard/set-up.ts';
import { libraryNamed } from '../hooks/library.ts';
import type { Around, Internal } from '../hooks/wrap.ts';
import { isGuarding } from '../pause/memory.ts';
import { state } from '../pause/state.ts';
import { openConnection, type StoreConnection } from '../stores/connections.ts';
import { stopAtStoreBytes, storeFor } from '../stores/recognize.ts';
import { tell } from '../tool/channel.ts';
import {
  checkForeign,
  isNamedPort,
  isOfChild,
  mayReconnect,
  normalized,
  refusesForeign,
  routeOf,
} from './connections.ts';
import { isMockSocket } from './mock-sockets.ts';
import { addressOf, type Destination, isOwn, isUsedByApplication, noteSender } from './own-ports.ts';

interface Peer {
  readonly to: Destination;
  readonly kind: 'own' | 'service' | 'foreign';
  hasWritten?: boolean;
}

const { wrap, need } = libraryNamed('Node.js', () => process.versions.node);
const stores = new WeakMap<Socket, StoreConnection>();
const peers = new WeakMap<Socket, Peer>();
/** By address. The real socket behind a mock socket connects later, where no stack shows its driver. */
const storesOfMocks = new Map<string, OwnStore>();

function peerAt(to: Destination): Peer {
  if (routeOf(to) !== undefined) return { to, kind: 'service' };
  return { to, kind: isOwn(to) ? 'own' : isNamedPort(to) ? 'service' : 'foreign' };
}

/** For a connection that is open already. */
const refusalOf = ({ kind, to }: Peer) =>
  isGuarding() && kind === 'foreign' && !isOfChild(to) ? checkForeign(to) : undefined;

const lead: Around = (connect, args, socket) => {
  need((net as Internal)._normalizeArgs, '_normalizeArgs');
  const [to, listener] = normalized(args);
  const isMock = isMockSocket(socket, to);
  const store = storeFor(to) ?? storesOfMocks.get(addressOf(to));
  if (store !== undefined) {
    if (isMock) storesOfMocks.set(addressOf(to), store);
    if (socket.encrypted) tell('stop', { cause: 'needs-tls', protocol: store.protocol });
    stores.set(socket, openConnection(store, socket));
    return connect({ host: '127.0.0.1', port: store.proxiedPort }, listener ?? undefined);
  }
  const peer = peerAt(to);
  if (isMock || peer.kind !== 'foreign' || !refusesForeign(to) || mayReconnect(to)) peers.set(socket, peer);
  return connect(...args);
};

const bytesOf = ({ chunk, encoding }: Internal): Buffer =>
  typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;

const inspect: Around = (write, args, socket) => {
  const [isList, chunk, encoding, done] = args;
  const bytes = () => (isList ? Buffer.concat(chunk.map(bytesOf)) : bytesOf({ chunk, encoding }));
  const store = stores.get(socket);
  // An early write comes here again once the socket has connected.
  if (store !== undefined && !socket.connecting) return write(false, store.outgoing(bytes()), 'buffer', done);
  const peer = peers.get(socket);
  if (peer === undefined) return write(...args);
  if (peer.kind === 'own') noteSender(socket);
  if (peer.kind === 'foreign' && !peer.hasWritten) stopAtStoreBytes(bytes(), addressOf(peer.to));
  peer.hasWritten = true;
  const isSetUp = peer.kind === 'foreign' && repeatsSetUp(addressOf(peer.to), bytes());
  const error = isSetUp ? undefined : refusalOf(peer);
  return error === undefined ? write(...args) : done(error);
};

const upgrade: Around = (connect, args) => {
  const plain = args.find((one) => one?.socket)?.socket;
  const [store, peer] = [stores.get(plain), peers.get(plain)];
  if (store !== undefined) tell('stop', { cause: 'needs-tls', protocol: store.protocol });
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

/** Both ends of a test's connection are idle throughout a pause. */
const outlastPause: Around = (timeOut, _, socket) => {
  const isOfTest = socket.server || (peers.get(socket)?.kind === 'own' && !isUsedByApplication(socket));
  return state.isPaused && isOfTest ? socket.setTimeout(socket.timeout) : timeOut();
};

export function hookSockets(): void {
  wrap(net.Socket.prototype, 'connect', lead);
  wrap(net.Socket.prototype, '_writeGeneric', inspect);
  wrap(net.Socket.prototype, '_onTimeout', outlastPause);
  wrap(tls, 'connect', upgrade);
  wrap(http2, 'connect', guardSession);
}
