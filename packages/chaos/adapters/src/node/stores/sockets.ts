// This folder leads each connection of a driver to the run's own store. `new Pool({ host: 'db' })` reaches the proxy of the run's
// PostgreSQL on loopback, and the adapter fits the login to that server. If the run has no such store, it stops.
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import type { OwnStore } from '../../contract.ts';
import { libraryNamed } from '../hooks/library.ts';
import type { Around, Internal } from '../hooks/wrap.ts';
import { normalized } from '../network/connections.ts';
import { isMockSocket } from '../network/mock-sockets.ts';
import { peers } from '../network/open-connections.ts';
import { addressOf, isUsedByApplication, noteSender } from '../network/own-ports.ts';
import { state } from '../pause/state.ts';
import { tell } from '../tool/channel.ts';
import { openConnection, type StoreConnection } from './connections.ts';
import { stopAtStoreBytes, storeFor } from './recognize.ts';

const { wrap, need } = libraryNamed('Node.js', () => process.versions.node);
const stores = new WeakMap<Socket, StoreConnection>();
const haveWritten = new WeakSet<Socket>();
/** By address. The real socket behind a mock socket connects later, where no stack shows its driver. */
const storesOfMocks = new Map<string, OwnStore>();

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
  if (peer.kind === 'foreign' && !haveWritten.has(socket)) stopAtStoreBytes(bytes(), addressOf(peer.to));
  haveWritten.add(socket);
  return write(...args);
};

const upgrade: Around = (connect, args) => {
  const store = stores.get(args.find((one) => one?.socket)?.socket);
  if (store !== undefined) tell('stop', { cause: 'needs-tls', protocol: store.protocol });
  return connect(...args);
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
}
