import type { Connection, Stream } from '@libp2p/interface';
import {
  type Clock,
  type NetworkListener,
  type NodeIndex,
  nothingWaits,
  type TrafficClass,
  type Waiting,
} from '@qflow/ports';
import { createLink, type Link, type LinkOptions } from './link.ts';
import { shortCut } from './short-cut.ts';
import { grantSparingly } from './sparing-windows.ts';

/** At most one link to each peer, whoever opened it. */
export interface PeerLinks {
  /** Puts a new stream in the place of the link that there is: the peer opened it because the old one is dead to it. */
  adopt(peer: NodeIndex, connection: Connection, stream: Stream): void;
  has(peer: NodeIndex): boolean;
  /** Ends the link to a peer, if there is one. */
  drop(peer: NodeIndex, reason: Error): void;
  connected(): readonly NodeIndex[];
  send(peer: NodeIndex, message: Uint8Array, traffic: TrafficClass): void;
  /** What is urgent leaves now. */
  flush(): void;
  waiting(peer: NodeIndex): Waiting;
  /** Whether all peers have received all that was sent so far. */
  flushed(): Promise<boolean>;
  close(): void;
}

type Options = Omit<LinkOptions, 'onMessage' | 'isAsked'> & { readonly clock: Clock };

export function peerLinks(options: Options, listener: NetworkListener): PeerLinks {
  const links = new Map<
    NodeIndex,
    { readonly link: Link; readonly connection: Connection; end(reason: Error): void }
  >();

  let isClosed = false;

  function adopt(peer: NodeIndex, connection: Connection, stream: Stream): void {
    if (isClosed) {
      breakOff(connection, new Error('this node is stopping'));
      return;
    }
    const old = links.get(peer);
    if (old?.connection === connection) {
      stream.abort(new Error('one stream a connection is enough'));
      return;
    }
    old?.end(new Error('the peer has opened another connection'));

    const end = (reason: Error) => {
      if (links.get(peer)?.link === link) {
        links.delete(peer);
        link.over();
        breakOff(connection, reason);
        if (!isClosed) {
          listener.onDisconnected(peer);
        }
      }
    };
    const link = createLink(
      { send: shortCut(connection, stream, (bytes) => link.received(bytes)), abort: end },
      // One question answers for both ends: an idle link costs half of it.
      {
        ...options,
        isAsked: connection.direction === 'inbound',
        onMessage: (message) => isClosed || listener.onMessage(peer, message),
      },
    );
    grantSparingly(stream);
    links.set(peer, { link, connection, end });
    stream.addEventListener('drain', () => link.drained());
    stream.addEventListener('remoteCloseWrite', () => end(new Error('the peer has closed the stream')));
    stream.addEventListener('close', () => end(new Error('the stream is closed')));
    listener.onConnected(peer);
  }

  return {
    adopt,
    has: (peer) => links.has(peer),
    drop: (peer, reason) => links.get(peer)?.end(reason),
    connected: () => [...links.keys()].sort((a, b) => a - b),
    send: (peer, message, traffic) => links.get(peer)?.link.send(message, traffic),
    flush() {
      for (const { link } of [...links.values()]) {
        link.flush();
      }
    },
    waiting: (peer) => links.get(peer)?.link.waiting() ?? nothingWaits,

    async flushed() {
      const all = await Promise.all([...links.values()].map(({ link }) => link.flushed()));
      return all.every((arrived) => arrived);
    },

    close() {
      isClosed = true;
      for (const { end } of [...links.values()]) {
        end(new Error('this node is stopping'));
      }
    },
  };
}

/** Ends a connection, and never throws. */
export function breakOff(connection: Connection, reason: Error): void {
  try {
    connection.abort(reason);
  } catch {
    // Yamux says goodbye on its way out, and throws where the socket takes no more, before the socket is destroyed. The
    // second time it is silent.
    connection.abort(reason);
  }
}
