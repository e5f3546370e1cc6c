import { nameOfKind } from './event-kind.ts';

/** One thing that happened in a run, in words. */
export interface JournalEntry {
  /** Counted from 0 over all entries. */
  readonly position: number;
  /** Events before it, and itself: `world.eventsExecuted` when it happened. */
  readonly event: number;
  /** Virtual time in milliseconds. */
  readonly atMs: number;
  readonly what: string;
}

/**
 * Everything that goes into the fingerprint of one run, in order and in words. Costs memory for each event, so only runs that
 * are compared with another have one.
 */
export class Journal {
  readonly #entries: JournalEntry[] = [];
  #events = 0;
  #atMs = 0;

  get entries(): readonly JournalEntry[] {
    return this.#entries;
  }

  event(atMs: number, kind: number, node: number): void {
    this.#events += 1;
    this.#atMs = atMs;
    this.#add(`${nameOfKind(kind)}${node < 0 ? '' : ` of node ${node}`}`);
  }

  rests(atMs: number): void {
    this.#atMs = atMs;
  }

  action(node: number, what: () => string): void {
    this.#add(`node ${node} ${what()}`);
  }

  #add(what: string): void {
    this.#entries.push({ position: this.#entries.length, event: this.#events, atMs: this.#atMs, what });
  }
}
