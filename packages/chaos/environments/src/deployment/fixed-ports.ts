import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { ClusterNode, ProcessIdentity, Service } from '@qflow/core';
import { diallersOf, membersOf } from '@qflow/host';
import type { Network } from './network.ts';
import type { Runtime } from './runtime.ts';

/** A running node, or a job that acts as one. */
interface Caller {
  readonly index: number;
  readonly tree: ProcessIdentity;
  /** As of the last scan, which is too slow for each connection. */
  pids: readonly number[];
}

/**
 * Listens at the ports that callers have built in. All callers dial the same port, so the dialling process decides the link.
 * Other processes, such as the user's tests, get past all links.
 */
export class FixedPorts {
  readonly #servers: Server[] = [];
  readonly #callers = new Set<Caller>();
  readonly #nodeAt = new Map<number, number>();
  #network: Network | undefined;

  /** @param isSandboxed all callers run in a sandbox, so the ports of the machine stay free @throws Error where a port is taken */
  async listen(nodes: readonly ClusterNode[], services: readonly Service[] = [], isSandboxed = false): Promise<void> {
    for (const { name, fixedPort: port } of services) {
      if (port === undefined) continue;
      const { index } = nodes.find(({ service }) => service === name)!;
      this.#nodeAt.set(port, index);
      if (isSandboxed) continue;
      // "localhost" may mean either address.
      for (const host of ['127.0.0.1', '::1']) {
        const server = this.#serverFor(index);
        await once(server.listen(port, host), 'listening').catch(({ code }) => {
          if (host === '::1' && ['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(code)) return;
          const problem =
            code === 'EADDRINUSE' ? 'is taken by another program; stop that, or' : `cannot be opened (${code});`;
          throw new Error(`port ${port} of ${name} ${problem} change "services.${name}.port" and the callers' address`);
        });
      }
    }
  }

  has(port: number): boolean {
    return this.#nodeAt.has(port);
  }

  /** Takes over a listener that stands for this port in the network namespace of another process. */
  serve(port: number, listener: Server, networkOf: number): void {
    this.#serverFor(this.#nodeAt.get(port)!, networkOf).listen(listener);
  }

  leadInto(network: Network): void {
    this.#network = network;
  }

  /** The same runtime, whose processes count as callers while they run. */
  following(runtime: Runtime): Runtime {
    return {
      ...runtime,
      start: async (request) => {
        const started = await runtime.start(request);
        const caller = { index: request.node.index, tree: started.identity, pids: [] };
        const forget = () => this.#callers.delete(caller);
        if (caller.index >= 0) this.#callers.add(caller);
        started.exited.then(forget, forget);
        return started;
      },
    };
  }

  /** Open connections end with the network. */
  close(): void {
    for (const server of this.#servers) server.close();
  }

  #serverFor(to: number, networkOf?: number): Server {
    const server = createServer({ pauseOnConnect: true }, (socket) => {
      socket.on('error', () => undefined);
      this.#admit(socket, to, networkOf).catch(() => socket.destroy());
    });
    this.#servers.push(server.on('error', () => undefined));
    return server;
  }

  async #admit(socket: Socket, to: number, networkOf?: number): Promise<void> {
    const { localPort = 0, remotePort = 0 } = socket;
    const hasDialled = await diallersOf({ localPort, remotePort, networkOf });
    const callers = [...this.#callers].filter(({ index }) => index !== to);
    const isDialler = ({ pids }: Caller): boolean => pids.some(hasDialled);
    const isDiallerNow = (caller: Caller): boolean => {
      caller.pids = membersOf(caller.tree).map(({ pid }) => pid);
      return isDialler(caller);
    };
    const from = callers.find(isDialler) ?? callers.findLast(isDiallerNow);
    if (this.#network?.admit === undefined) socket.destroy();
    else await this.#network.admit(socket, from?.index, to);
  }
}
