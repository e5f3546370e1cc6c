import { Socket } from 'node:dgram';
import { tellRefusal } from '../guard/refusal.ts';
import { nextTick } from '../hooks/originals.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { isInWorker, settings } from '../tool/settings.ts';
import { checkForeign, isNamedPort } from './connections.ts';
import { addressOf, claimPort, type Destination, isOwn } from './own-ports.ts';

function destinationOf(socket: Socket, args: Internal[]): Destination {
  try {
    const { address, port } = socket.remoteAddress();
    return { host: address, port };
  } catch {
    const [port, host] = args.slice(typeof args[2] === 'number' ? 3 : 1);
    return { host: typeof host === 'string' ? host : undefined, port };
  }
}

export function guardUdp(): void {
  wrap(Socket.prototype, 'bind', (bind, args, socket: Socket) => {
    socket.prependOnceListener('listening', () => claimPort(socket, 'udp', socket.address().port));
    return bind(...args);
  });
  wrap(Socket.prototype, 'send', (send, args, socket) => {
    const to = (isInWorker || settings.egress) && destinationOf(socket, args);
    if (!to || isNamedPort(to) || isOwn(to, 'udp')) return send(...args);
    // Any datagram may get lost, so a case that drops a metric keeps its verdict.
    if (state.isPaused) tellRefusal('datagram', addressOf(to));
    const error = isInWorker ? null : checkForeign(to);
    if (error === undefined) return send(...args);
    const done = args[args.length - 1];
    if (typeof done === 'function') nextTick(done, error);
  });
}
