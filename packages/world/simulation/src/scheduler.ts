import type { Random } from '@qflow/ports';
import { EventQueue, type ScheduledEvent } from './event-queue.ts';

import type { Fingerprint } from './fingerprint.ts';

/** Smaller than any delay that means something: keeps apart what has an order of its own, such as two messages of a link. */
export const instantMs = 1e-6;

/** Virtual time: it stands still while anything happens, and jumps to the next event when nothing does. */
export class Scheduler {
  readonly #queue = new EventQueue();
  readonly #ties: Random;
  readonly fingerprint: Fingerprint;
  readonly #afterwards: (() => void)[] = [];
  #nowMs = 0;
  #sequence = 0;
  #executed = 0;

  constructor(ties: Random, fingerprint: Fingerprint) {
    this.#ties = ties;
    this.fingerprint = fingerprint;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Events that have happened so far. */
  get executed(): number {
    return this.#executed;
  }

  /** When the next event is due; `undefined` when none is. */
  get nextAtMs(): number | undefined {
    for (;;) {
      const next = this.#queue.peek();
      if (next === undefined || !next.cancelled) {
        return next?.atMs;
      }
      this.#queue.pop();
    }
  }

  /**
   * @param node who it happens to; −1 for nobody in particular
   * @param subject handed to the action, with the number
   */
  at<Subject = undefined>(
    atMs: number,
    kind: number,
    node: number,
    action: (subject: Subject, number: number) => void,
    subject?: Subject,
    number = 0,
  ): ScheduledEvent {
    if (Number.isNaN(atMs)) {
      throw new RangeError('Nothing can happen at a time that is no number.');
    }
    const event: ScheduledEvent = {
      atMs: Math.max(atMs, this.#nowMs),
      // In the order of the draws as they are, without a sign.
      tie: this.#ties.uint32() ^ 0x8000_0000,
      sequence: this.#sequence++,
      kind,
      node,
      action,
      subject,
      number,
      cancelled: false,
    };
    this.#queue.push(event);
    return event;
  }

  /** Calls `look` when the present event is over, or else the next one. It is no event itself, so it leaves the run as it is. */
  afterwards(look: () => void): void {
    this.#afterwards.push(look);
  }

  /** Lets the next event happen. False when there is none. */
  step(): boolean {
    for (;;) {
      const event = this.#queue.pop();
      if (event === undefined) {
        return false;
      }
      if (!event.cancelled) {
        this.#nowMs = event.atMs;
        this.#executed += 1;
        this.fingerprint.event(event.atMs, event.kind, event.node);
        event.action(event.subject as never, event.number);
        while (this.#afterwards.length > 0) {
          this.#afterwards.shift()!();
        }
        return true;
      }
    }
  }

  /** Lets time pass up to a moment before which nothing is due. */
  rest(untilMs: number): void {
    if (untilMs > this.#nowMs) {
      this.#nowMs = untilMs;
      this.fingerprint.rests(untilMs);
    }
  }
}
