import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Sidecar } from './sidecars.ts';

interface Destination {
  readonly agent: Sidecar;
  readonly host: string;
  readonly port: number;
}

export interface Tunnel {
  readonly port: number;
  close(): Promise<void>;
}

/** A port on loopback whose connections a sidecar dials. It reaches ports that are not published, also on a remote engine. */
export async function openTunnel(destination: () => Promise<Destination>): Promise<Tunnel> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    destination()
      .then((found) => forward(socket, found))
      .catch(() => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise((closed) => server.close(closed));
    },
  };
}

async function forward(socket: Socket, { agent, host, port }: Destination): Promise<void> {
  const id = randomUUID();
  const end = (): void => socket.destroySoon();
  agent.events.on(id, (data: string | null) => (data === null ? end() : socket.write(data, 'base64')));
  agent.events.on('end', end);
  try {
    agent.call('openStream', { id, host, port }).catch(end);
    for await (const data of socket) await agent.call('writeStream', { id, data: data.toString('base64') });
  } finally {
    agent.events.removeAllListeners(id).off('end', end);
    await agent.call('writeStream', { id, data: null });
  }
}
