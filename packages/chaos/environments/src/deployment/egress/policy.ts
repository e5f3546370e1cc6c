/**
 * Decides when a node may dial the addresses that nobody has named.
 *
 * All of them pass during its first start, and while the user's tests are recorded. A later start may dial only what the first one has
 * dialled, so a server that loads its keys from a provider still restarts. At all other times, none passes. An open connection stays
 * until it sends something at such a time.
 *
 * The adapters read the state from a file. A namespace leads each such connection to this process, which dials in its place. That
 * includes the Unix sockets of the machine: in the namespace, a socket of this process lies over each. Without the file, nothing ever passes.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { PassFile } from '@qflow/adapters';
import { forward } from '../gateway.ts';
import { Attempts, type Dialled, targetOf } from './attempts.ts';
import type { Namespace } from './namespace.ts';

export class EgressPolicy {
  /** The connections that a namespace has led here, whether or not they have passed. */
  readonly attempts = new Attempts();
  readonly #file: string | undefined;
  readonly #sockets = new Set<Socket>();
  readonly #covers: Server[] = [];
  #isOpen: boolean;
  #ofFirstStart: readonly Dialled[] = [];
  #starts = 0;
  #inside: { readonly namespace: Namespace; readonly server: Server } | undefined;

  constructor(file: string | undefined, isOpen: boolean) {
    this.#file = file;
    this.#isOpen = isOpen;
    this.#write();
  }

  /** @param paths of the machine's Unix sockets */
  async serve(namespace: Namespace, paths: readonly string[] = []): Promise<void> {
    await Promise.all(paths.map((path) => this.#cover(path, namespace)));
    if (this.#file === undefined) return;
    const server = createServer({ pauseOnConnect: true, allowHalfOpen: true }, (socket) => {
      socket.on('error', () => undefined);
      this.#accept(socket, namespace).catch(() => socket.destroy());
    });
    server.listen(await namespace.listen({ host: '127.0.0.1', port: 0 }));
    this.#inside = { namespace, server };
    await this.#apply();
  }

  async endFirstStart(dialled: readonly Dialled[]): Promise<void> {
    if (this.#isOpen) this.#ofFirstStart = dialled;
    await this.set(false);
  }

  async set(isOpen: boolean): Promise<void> {
    this.#isOpen = isOpen;
    await this.#apply();
  }

  /** Resolves with the function that ends this start. */
  async beginStart(): Promise<() => Promise<void>> {
    if (this.#ofFirstStart.length === 0) return async () => undefined;
    let isOver = false;
    this.#starts += 1;
    await this.#apply();
    return async () => {
      if (isOver) return;
      isOver = true;
      this.#starts -= 1;
      // The deployment may be over.
      await this.#apply().catch(() => undefined);
    };
  }

  close(): void {
    this.#inside?.server.close();
    for (const cover of this.#covers) cover.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  get #passing(): PassFile {
    if (this.#file === undefined) return [];
    if (this.#isOpen) return 'all';
    return this.#starts > 0 ? this.#ofFirstStart.map(targetOf) : [];
  }

  #write(): void {
    if (this.#file === undefined) return;
    writeFileSync(`${this.#file}.part`, JSON.stringify(this.#passing));
    renameSync(`${this.#file}.part`, this.#file);
  }

  async #apply(): Promise<void> {
    this.#write();
    const { namespace, server } = this.#inside ?? {};
    await namespace?.intercept(this.#passing.length > 0 ? (server!.address() as AddressInfo).port : null);
  }

  async #accept(inner: Socket, namespace: Namespace): Promise<void> {
    const destination = await namespace.destinationOf(inner.remotePort!);
    if (destination === undefined) return void inner.resetAndDestroy();
    const { host, port, isInside } = destination;
    if (isInside) return namespace.admit({ host, port }, inner);
    this.#relay(inner, { host, port });
  }

  async #cover(path: string, namespace: Namespace): Promise<void> {
    const cover = await namespace.coverSocket(path);
    if (!cover) return;
    this.#covers.push(cover.on('error', () => undefined));
    cover.on('connection', (inner) => {
      inner.on('error', () => undefined);
      this.#relay(inner, { host: path });
    });
  }

  #relay(inner: Socket, dialled: Dialled): void {
    const { host, port } = dialled;
    const passes = (): boolean => this.#passing === 'all' || this.#passing.includes(targetOf(dialled));
    const refuse = () => (port === undefined ? inner.destroy() : inner.resetAndDestroy());
    this.attempts.add(dialled);
    if (!passes()) return void refuse();

    const outer = forward(inner, port === undefined ? { path: host } : { host, port });
    this.#sockets.add(inner.once('close', () => this.#sockets.delete(inner)));
    inner.prependListener('data', () => {
      if (passes()) return;
      this.attempts.add(dialled);
      outer.destroy();
      refuse();
    });
  }
}
