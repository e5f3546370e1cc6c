import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** Opens connections to a benchmark's peer. The first byte tells it to echo (0) or only to receive (1). */
export async function opened(port: number, connections: number, kind: 0 | 1): Promise<readonly Socket[]> {
  return Promise.all(
    Array.from({ length: connections }, async () => {
      const socket = connect({ host: '127.0.0.1', port, noDelay: true });
      socket.on('error', () => undefined);
      await once(socket, 'connect');
      socket.write(Buffer.of(kind));
      if (kind === 0) await once(socket, 'data');
      return socket;
    }),
  );
}

export async function roundTrips(port: number, connections: number, pings: number): Promise<readonly number[]> {
  const sockets = await opened(port, connections, 0);
  const message = Buffer.alloc(64);
  const tookMs: number[] = [];
  await Promise.all(
    sockets.map(async (socket) => {
      for (let count = 0; count < pings / connections; count += 1) {
        const startMs = performance.now();
        const answered = once(socket, 'data');
        socket.write(message);
        await answered;
        tookMs.push(performance.now() - startMs);
      }
      socket.destroy();
    }),
  );
  return tookMs;
}
