import type { Deadline } from './deadline.ts';

/** Below PostgreSQL's default of 100. An open-loop workload would otherwise open a connection for each waiting request. */
const MAX_CONNECTIONS = 32;
/** The connections of a burst must be gone before a check looks for leaks. */
const IDLE_MS = 2_000;

/** The connections to one node. Each serves one request at a time. */
export class Pool<Connection> {
  readonly #connect: () => Connection | Promise<Connection>;
  readonly #disconnect: (connection: Connection) => unknown;
  readonly #maxConnections: number;
  /** Boxed, since `connect` may return the same value twice, such as a URL. */
  readonly #open = new Set<Lease<Connection>>();
  readonly #idle = new Map<Lease<Connection>, NodeJS.Timeout>();
  readonly #waiting = new Set<() => void>();
  #connecting = 0;
  #isClosed = false;

  constructor(
    connect: () => Connection | Promise<Connection>,
    disconnect: (connection: Connection) => unknown = end,
    maxConnections = MAX_CONNECTIONS,
  ) {
    this.#maxConnections = maxConnections;
    this.#connect = connect;
    this.#disconnect = disconnect;
  }

  async acquire(deadline: Deadline): Promise<Lease<Connection>> {
    while (this.#idle.size === 0 && this.#open.size + this.#connecting >= this.#maxConnections)
      await this.#vacancy(deadline);
    if (this.#isClosed) throw new Error('the cluster has stopped');
    const latest = [...this.#idle.keys()].at(-1);
    if (latest === undefined) return this.#create(deadline);
    this.#unpark(latest);
    return latest;
  }

  release(lease: Lease<Connection>): void {
    if (!this.#open.has(lease)) return;
    this.#idle.set(lease, setTimeout(() => this.discard(lease), IDLE_MS).unref());
    this.#wake();
  }

  discard(lease: Lease<Connection>): void {
    if (!this.#open.delete(lease)) return;
    this.#unpark(lease);
    void this.#end(lease.connection);
    this.#wake();
  }

  /** After a restart of the node, each stale connection would cost one more request. */
  discardIdle(): void {
    for (const lease of this.#idle.keys()) this.discard(lease);
  }

  close(): void {
    this.#isClosed = true;
    for (const lease of this.#open) this.discard(lease);
    for (const wake of this.#waiting) wake();
  }

  async #create(deadline: Deadline): Promise<Lease<Connection>> {
    const connecting = (async () => this.#connect())();
    this.#connecting += 1;
    try {
      const lease = { connection: await deadline.race(connecting, 'connection') };
      if (this.#isClosed) throw new Error('the cluster has stopped');
      // An `error` event without a listener would end this process.
      Object(lease.connection).on?.('error', () => this.discard(lease));
      this.#open.add(lease);
      return lease;
    } catch (error) {
      void this.#end(connecting);
      throw error;
    } finally {
      this.#connecting -= 1;
      this.#wake();
    }
  }

  async #end(pending: Connection | Promise<Connection>): Promise<void> {
    try {
      const connection = await pending;
      Object(connection).on?.('error', () => undefined);
      await this.#disconnect(connection);
    } catch {
      // The connection is broken, or was never made.
    }
  }

  async #vacancy(deadline: Deadline): Promise<void> {
    let wake = (): void => undefined;
    const woken = new Promise<void>((resolve) => {
      wake = resolve;
    });
    this.#waiting.add(wake);
    await deadline.race(woken, 'free connection').finally(() => this.#waiting.delete(wake));
  }

  /** Newest first. The oldest has no time left to connect: served in order, a backlog would never end. */
  #wake(): void {
    const newest = [...this.#waiting].at(-1);
    if (newest === undefined) return;
    this.#waiting.delete(newest);
    newest();
  }

  #unpark(lease: Lease<Connection>): void {
    clearTimeout(this.#idle.get(lease));
    this.#idle.delete(lease);
  }
}

export interface Lease<Connection> {
  readonly connection: Connection;
}

/** Abrupt methods first: a graceful one waits for a server that may be paused. */
function end(connection: unknown): unknown {
  const methods = Object(connection);
  const name = ['destroy', 'disconnect', 'close', 'end'].find((one) => typeof methods[one] === 'function');
  return name && methods[name]();
}
