import type { DirectedLink, DisconnectOptions, TapReading, Trap } from '@qflow/core';
import { MAX_CALLS, Recorder } from './recorder.ts';
import { Repairs } from './repairs.ts';
import { TappedConnection } from './tapped-connection.ts';
import type { Wire } from './wire.ts';

/** Adds a new connection of one link to the tap. */
export type LinkTap = (wire: Wire) => TappedConnection;

/** The proxies' side of `CallTap`, for all links of one process. Times are on the machine's monotonic clock. */
export class Tap {
  readonly #connections = new Set<TappedConnection>();
  readonly repairs = new Repairs(this.#connections);
  readonly #parked = new Set<TappedConnection>();
  readonly #recorder: Recorder;
  #opened = 0;
  #disconnected: DisconnectOptions & { readonly callers: readonly string[] } = { callers: [] };
  #refused = 0;

  constructor(onTrapped = (): void => undefined) {
    this.#recorder = new Recorder(onTrapped);
  }

  on(link: DirectedLink): LinkTap {
    return (wire) => {
      const connection: TappedConnection = new TappedConnection(this.#recorder, link, ++this.#opened, wire, () =>
        this.#connections.delete(connection),
      );
      connection.beforeRequest = (bytes) => this.repairs.beforeRequest(connection, bytes);
      connection.beforeCall = (shape) => this.repairs.beforeCall(connection, shape);
      this.#connections.add(connection);
      if (!this.#isDown(link)) return connection;
      this.#refused += 1;
      if (this.#disconnected.refusesLogins) connection.isRefused = true;
      // The wire is still being built, and no byte arrives before the next turn.
      else queueMicrotask(() => connection.reset());
      return connection;
    };
  }

  read(): TapReading {
    const connections = this.#unparked;
    return {
      open: connections.flatMap((one) => one.open).slice(0, MAX_CALLS),
      inTransaction: connections.flatMap((one) => one.transactions()),
      isQueuedBehind: connections.some((one) => one.isQueuedBehind),
      unacknowledged: connections.reduce((sum, one) => sum + one.unacknowledged, 0),
      connections: this.#connections.size,
      refused: this.#refused,
      ...this.#recorder.take(),
    };
  }

  set(trap: Trap): void {
    this.#recorder.arm(trap);
    for (const connection of this.#unparked) connection.release('deliver');
  }

  release(response: 'deliver' | 'lose'): void {
    this.#recorder.disarm();
    for (const connection of this.#unparked) connection.release(response);
  }

  park(isParked: boolean): void {
    if (isParked) for (const connection of this.#unparked.filter(({ isHeld }) => isHeld)) this.#parked.add(connection);
    else for (const connection of this.#parked) if (this.#parked.delete(connection)) connection.release('deliver');
  }

  disconnect(callers: readonly string[], options: DisconnectOptions = {}): void {
    this.#disconnected = { callers, ...options };
    this.#refused = 0;
    for (const connection of this.#connections) {
      connection.isDown = this.#isDown(connection.link);
      if (connection.isRefused || (connection.isDown && !options.sparesIdle)) connection.reset();
    }
  }

  get #unparked(): readonly TappedConnection[] {
    return [...this.#connections].filter((one) => !this.#parked.has(one));
  }

  #isDown(link: DirectedLink): boolean {
    const { callers, to } = this.#disconnected;
    return callers.includes(link.from) && (to?.includes(link.to) ?? true);
  }
}
