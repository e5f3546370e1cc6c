import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { onTestFinished } from 'vitest';

/** Servers that are no part of the run. */
export async function outside() {
  const received: string[] = [];
  const tcp = createServer((socket) =>
    socket
      .on('error', () => {})
      .once('data', (bytes) => {
        received.push(/^GET (\S+)/.exec(String(bytes))?.[1] ?? 'bytes');
        socket.end('HTTP/1.1 204 No Content\r\n\r\n');
      }),
  ).listen(0, '127.0.0.1');
  const udp = createSocket('udp4', () => received.push('datagram')).bind(0, '127.0.0.1');
  onTestFinished(() => void [tcp.close(), udp.close()]);
  await Promise.all([once(tcp, 'listening'), once(udp, 'listening')]);
  const { port } = tcp.address() as AddressInfo;
  return { received, variables: { OUTSIDE_PORT: String(port), OUTSIDE_UDP_PORT: String(udp.address().port) } };
}
