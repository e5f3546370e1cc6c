import type { Entry } from '../state/audit-log.ts';
import type { RunProgress } from './jobs.ts';

type Payload =
  Entry | { readonly at: string; readonly event: 'progress'; readonly run: string; readonly progress: RunProgress };

export type LiveEvent = { readonly id: number } & Payload;

const KEPT_EVENTS = 500;

/** Passes events to listeners, and keeps the latest for clients that poll or reconnect. */
export class Events {
  readonly #kept: LiveEvent[] = [];
  readonly #listeners = new Set<(event: LiveEvent) => void>();
  /** Starts from the clock, so that ids keep growing across a restart. */
  #lastId = Date.now() * 1_000;

  get listenerCount(): number {
    return this.#listeners.size;
  }

  publish(payload: Payload): void {
    const event = { id: ++this.#lastId, ...payload };
    if (this.#kept.push(event) > KEPT_EVENTS) this.#kept.shift();
    for (const listener of this.#listeners) listener(event);
  }

  after(id: number): readonly LiveEvent[] {
    return this.#kept.filter((event) => event.id > id);
  }

  /** Returns the function that unsubscribes. */
  subscribe(listener: (event: LiveEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
