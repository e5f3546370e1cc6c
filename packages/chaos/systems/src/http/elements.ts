import { setTimeout as sleep } from 'node:timers/promises';
import type { Json } from '@qflow/checkers';
import type { Outcome } from '@qflow/core';
import { elementOrMisplaced } from '../system/misplaced.ts';

/** How many elements are read at a time. */
const WIDTH = 32;
const backoff = { firstMs: 25, longestMs: 1_000 };

/** Sets in a system that knows only single values: each element is written under a key of its own. Shared by all clients. */
export class Elements {
  readonly #added = new Map<string, string[]>();

  /** The key of an element, which is looked for from now on. */
  add(set: string, element: string): string {
    const added = this.#added.get(set) ?? [];
    this.#added.set(set, added);
    added.push(element);
    return keyOf(set, element);
  }

  has(set: string): boolean {
    return this.#added.has(set);
  }

  /**
   * Reads every element that was ever added. That takes thousands of requests, so a failed one is repeated, and the timeout
   * bounds the time without progress. One element that stays unreadable leaves the whole set unknown.
   */
  async read(
    set: string,
    readOne: (key: string) => Promise<Outcome>,
    timeoutMs: number,
    closed: AbortSignal,
  ): Promise<Outcome> {
    const unread = [...(this.#added.get(set) ?? [])];
    const found: Json[] = [];
    let failure: Outcome | undefined;
    let progressAtMs = performance.now();

    async function readElement(element: string): Promise<void> {
      for (let waitMs = backoff.firstMs; failure === undefined; waitMs = Math.min(2 * waitMs, backoff.longestMs)) {
        const outcome: Outcome = closed.aborted
          ? { type: 'fail', error: 'the client was closed', cause: 'other' }
          : await readOne(keyOf(set, element));
        if (outcome.type === 'ok') {
          progressAtMs = performance.now();
          if (outcome.value !== null) found.push(elementOrMisplaced(element, String(outcome.value)));
          return;
        }
        const isStalled = performance.now() + waitMs > progressAtMs + timeoutMs;
        if (isStalled || closed.aborted || outcome.cause === 'not-understood') failure ??= outcome;
        else await sleep(waitMs);
      }
    }
    async function lane(): Promise<void> {
      while (unread.length > 0 && failure === undefined) await readElement(unread.pop()!);
    }
    await Promise.all(Array.from({ length: WIDTH }, lane));
    return failure ?? { type: 'ok', value: found.sort() };
  }
}

/** Not like a value, which is told from other text by its dot. */
const keyOf = (set: string, element: string): string => `${set}-${element.slice(element.lastIndexOf('.') + 1)}`;
