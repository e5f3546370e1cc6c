import { connect, type Server, type Socket } from 'node:net';
import type { Address } from './links/gate.ts';

/**
 * Lets what a server accepts go on to an address in the network namespace of this process. The server may have been made in
 * another: a socket stays in the namespace that it was made in, whoever holds it.
 */
export function leadTo(server: Server, address: Address): void {
  server.on('connection', (socket) => forward(socket, address));
  server.on('error', () => undefined);
}

/** Returns the connection to that address. @param inner of the same family */
export function forward(inner: Socket, to: Address | { readonly path: string }): Socket {
  // The end of a request is not the end of its answer.
  inner.allowHalfOpen = true;
  const outer = connect({
    ...('path' in to ? to : { host: to.host, port: to.port }),
    noDelay: true,
    allowHalfOpen: true,
  });
  inner.setNoDelay(true);
  // A Unix socket has no reset.
  const cut = (socket: Socket) => ('path' in to ? socket.destroy() : socket.resetAndDestroy());
  join(inner, outer, cut);
  join(outer, inner, cut);
  return outer;
}

/** What comes from one goes to the other, its end and its break too. */
function join(from: Socket, to: Socket, cut: (socket: Socket) => void): void {
  from.pipe(to);
  from.on('error', () => cut(to));
  from.on('close', () => {
    if (!to.writableEnded) {
      to.destroy();
    }
  });
}
