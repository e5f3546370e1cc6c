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

/** Returns the connection to that address. */
export function forward(inner: Socket, { host, port }: Address): Socket {
  // The end of a request is not the end of its answer.
  inner.allowHalfOpen = true;
  const outer = connect({ host, port, noDelay: true, allowHalfOpen: true });
  inner.setNoDelay(true);
  join(inner, outer);
  join(outer, inner);
  return outer;
}

/** What comes from one goes to the other, its end and its break too. */
function join(from: Socket, to: Socket): void {
  from.pipe(to);
  from.on('error', () => to.resetAndDestroy());
  from.on('close', () => {
    if (!to.writableEnded) {
      to.destroy();
    }
  });
}
