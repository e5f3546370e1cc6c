import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { CallLog, LinkTap } from '@qflow/protocols';
import { type Directions, join } from './connection.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A way into a link: whoever connects here is connected to what it leads to, under the link's rules. */
export interface Gate {
  readonly address: Address;
  connections(): number;
  isListening(): boolean;
  /** Takes over a listener of another network namespace. It closes with the gate's port, and does not open again. */
  adopt(listener: Server): Server;
  /** Lets those in whose handshakes no cut holds any more, and closes or opens the port as the rules say. */
  reconsider(): void;
  /** Ends every connection and stops listening. */
  close(): Promise<void>;
}

export interface GateOptions {
  readonly directions: Directions;
  /** Default: a port that the system chooses, on the loopback interface alone. */
  readonly listen?: Address;
  /** Where new connections lead; null: they are refused at once, as by a machine without the program. */
  upstream(): Address | null;
  /** How those end that lead nowhere, or whose other end is reset, and all when the gate closes. Default: with a reset. */
  readonly closing?: 'reset' | 'end';
  /** Present where it leads to a dependency. */
  readonly log?: CallLog | undefined;
  readonly tap?: LinkTap | undefined;
  /** Callers dial the upstream's own address, and the kernel leads them here. */
  readonly isRedirected?: true;
}

/**
 * So much may wait in a socket for the other end. Above what one read brings (64 KiB), or each read would stop the sender
 * until the next turn of the event loop.
 */
const highWaterMark = 256 * 1024;
const socketOptions = { allowHalfOpen: true, noDelay: true, highWaterMark } as const;

/** Someone who has dialled and is not connected yet. */
interface Caller {
  readonly dialler: Socket;
  readonly connection: object;
}

/** @throws the system's error when it cannot listen */
export async function openGate({
  directions,
  listen,
  upstream,
  closing = 'reset',
  log,
  tap,
  isRedirected,
}: GateOptions): Promise<Gate> {
  const sockets = new Set<Socket>();
  const held = new Set<Caller>();
  const end = (socket: Socket): void => void (closing === 'reset' ? socket.resetAndDestroy() : socket.destroy());
  let connections = 0;

  const newServer = (): Server => createServer({ ...socketOptions, pauseOnConnect: true }, accept);
  const server = newServer();
  const adopted: Server[] = [];

  function accept(dialler: Socket): void {
    track(dialler);
    const caller = { dialler, connection: {} };
    dialler.once('close', () => held.delete(caller));
    letIn(caller);
  }

  function track(socket: Socket): void {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    // What it means is decided when the socket closes.
    socket.on('error', () => undefined);
  }

  function letIn(caller: Caller): void {
    const { dialler, connection } = caller;
    // A handshake takes both directions.
    if (directions.forward.cuts(connection) || directions.backward.cuts(connection)) {
      held.add(caller);
      return;
    }
    const refuse = (): void => {
      log?.end(log.begin(true), 'broken');
      end(dialler);
    };
    const address = upstream();
    if (address === null) {
      refuse();
      return;
    }
    const listener = connect({ ...socketOptions, ...address });
    track(listener);
    const giveUp = (): void => void listener.resetAndDestroy();
    listener.once('close', refuse);
    dialler.once('close', giveUp);
    listener.once('connect', () => {
      listener.off('close', refuse);
      dialler.off('close', giveUp);
      connections += 1;
      const dialled = isRedirected ? undefined : `${dialler.localAddress}:${port}`;
      join(dialler, listener, directions, { connection, broken: closing, log, tap, address: dialled });
      dialler.resume();
    });
  }

  server.listen(listen ?? { host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const { address: host, port } = server.address() as AddressInfo;
  let isRefusing = false;
  let reopening: NodeJS.Timeout | undefined;
  // An outgoing connection may have borrowed the port while it was closed.
  server.on('error', () => {
    if (!server.listening) reopening = setTimeout(() => server.listen({ host, port }), 50);
  });

  function shut(): void {
    clearTimeout(reopening);
    server.close();
    for (const other of adopted.splice(0)) other.close();
    for (const socket of sockets) {
      end(socket);
    }
  }

  return {
    address: { host, port },
    connections: () => connections,
    isListening: () => server.listening,
    adopt(listener) {
      const other = newServer().listen(listener);
      if (isRefusing) other.close();
      else adopted.push(other);
      return other.on('error', () => undefined);
    },
    reconsider() {
      if (isRefusing !== directions.forward.rules.some(({ rule }) => rule.kind === 'refuse')) {
        isRefusing = !isRefusing;
        if (isRefusing) shut();
        else server.listen({ host, port });
      }
      for (const caller of [...held]) {
        held.delete(caller);
        letIn(caller);
      }
    },
    async close() {
      const closed = once(server, 'close');
      shut();
      await closed;
    },
  };
}
