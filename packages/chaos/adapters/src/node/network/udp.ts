import { Socket } from 'node:dgram';
import { refusal } from '../guard/refusal.ts';
import { nextTick } from '../hooks/originals.ts';
import { type Internal, wrap } from '../hooks/wrap.ts';
import { state } from '../pause/state.ts';
import { addressOf, type Destination, isLoopback } from './own-ports.ts';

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
  const bound = new Set<number>();
  wrap(Socket.prototype, 'bind', (bind, args, socket: Socket) => {
    socket.once('listening', () => {
      const { port } = socket.address();
      bound.add(port);
      socket.once('close', () => bound.delete(port));
    });
    return bind(...args);
  });
  wrap(Socket.prototype, 'send', (send, args, socket) => {
    const to = state.isPaused && destinationOf(socket, args);
    if (!to || (isLoopback(to) && bound.has(Number(to.port)))) return send(...args);
    const error = refusal('connection', addressOf(to));
    if (typeof args.at(-1) === 'function') nextTick(args.at(-1), error);
  });
}
