import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';

/** Ports on loopback, which close with all their connections. */
export class Listeners {
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  async listen(serve: (socket: Socket) => unknown, port = 0): Promise<number> {
    const server = createServer({ noDelay: true }, async (socket) => {
      this.#sockets.add(socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket)));
      try {
        await serve(socket);
      } catch {
        socket.destroy();
      }
    });
    this.#servers.push(server.unref());
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return (server.on('error', () => undefined).address() as AddressInfo).port;
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
