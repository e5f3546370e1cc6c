import type { DirectedLink, TapReading, Trap } from '@qflow/core';
import { MAX_CALLS, Recorder } from './recorder.ts';
import { TappedConnection } from './tapped-connection.ts';
import type { Wire } from './wire.ts';

/** Adds a new connection of one link to the tap. */
export type LinkTap = (wire: Wire) => TappedConnection;

/** The proxies' side of `CallTap`, for all links of one process. Times are on the machine's monotonic clock. */
export class Tap {
  readonly #connections = new Set<TappedConnection>();
  readonly #recorder = new Recorder();
  #opened = 0;
  #disconnected: readonly string[] = [];

  on(link: DirectedLink): LinkTap {
    return (wire) => {
      const connection: TappedConnection = new TappedConnection(this.#recorder, link, ++this.#opened, wire, () =>
        this.#connections.delete(connection),
      );
      this.#connections.add(connection);
      // The wire is still being built, and no byte arrives before the next turn.
      if (this.#disconnected.includes(link.from)) queueMicrotask(() => connection.reset());
      return connection;
    };
  }

  read(): TapReading {
    const connections = [...this.#connections];
    return {
      open: connections.flatMap((one) => one.open).slice(0, MAX_CALLS),
      inTransaction: connections.flatMap(({ last }) => (last?.isInTransaction ? last : [])),
      isQueuedBehind: connections.some((one) => one.isQueuedBehind),
      ...this.#recorder.take(),
    };
  }

  set(trap: Trap): void {
    this.#recorder.arm(trap);
    for (const connection of this.#connections) connection.release('deliver');
  }

  release(response: 'deliver' | 'lose'): void {
    this.#recorder.disarm();
    for (const connection of this.#connections) connection.release(response);
  }

  disconnect(callers: readonly string[]): void {
    this.#disconnected = callers;
    for (const connection of this.#connections) if (callers.includes(connection.link.from)) connection.reset();
  }
}
