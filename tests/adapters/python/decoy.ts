import { once } from 'node:events';
import { type AddressInfo, createServer, type ListenOptions } from 'node:net';
import { onTestFinished } from 'vitest';

/** Stands for a developer's own server, which a run must leave alone. */
export async function decoy(address: ListenOptions = { host: '127.0.0.1', port: 0 }) {
  const seen = { connections: 0, bytes: 0 };
  const server = createServer((socket) => {
    seen.connections++;
    socket.on('error', () => {});
    socket.on('data', (data) => {
      seen.bytes += data.length;
      socket.destroy();
    });
  });
  await once(server.listen(address), 'listening');
  onTestFinished(() => void server.close());
  return { port: String((server.address() as AddressInfo).port), seen };
}
