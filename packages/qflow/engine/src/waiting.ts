import { sameDigest } from './consensus/digest.ts';
import type { Answer } from './ledger/answer.ts';
import type { Asked } from './ledger/carried-out.ts';
import { nameOf } from './ledger/request.ts';

interface Waiter extends Asked {
  readonly answer: (answer: Answer) => void;
}

/** Those who wait for an answer at this node, by the name of the request. */
export class Waiting {
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** No one who waits expires before this view is over. */
  #soonest = Number.POSITIVE_INFINITY;

  has(name: string): boolean {
    return this.#waiters.has(name);
  }

  /** Whether somebody waits for this very request, and not only for one of its name. */
  isFor({ request, digest }: Asked): boolean {
    const waiters = this.#waiters.get(nameOf(request));
    return waiters !== undefined && [...waiters].some((waiter) => sameDigest(waiter.digest, digest));
  }

  /** Gives back how to stop waiting. */
  add(asked: Asked, answer: (answer: Answer) => void): () => void {
    const { request } = asked;
    const name = nameOf(request);
    const waiter: Waiter = { request, digest: asked.digest, answer };
    const waiters = this.#waiters.get(name) ?? new Set();
    this.#waiters.set(name, waiters.add(waiter));
    this.#soonest = Math.min(this.#soonest, request.expiresAfterView);
    return () => {
      waiters.delete(waiter);
      if (waiters.size === 0 && this.#waiters.get(name) === waiters) {
        this.#waiters.delete(name);
      }
    };
  }

  /** The flow of each request to start one that an answer is waited for here. */
  starting(): readonly string[] {
    const flows: string[] = [];
    for (const [waiter] of this.#waiters.values()) {
      if (waiter?.request.operation.kind === 'start-flow') {
        flows.push(waiter.request.operation.flow);
      }
    }
    return flows;
  }

  /** Answers all who wait for this name and for whom there is an answer. */
  settle(name: string, find: (asked: Asked) => Answer | null): void {
    const waiters = this.#waiters.get(name);
    if (waiters !== undefined) {
      this.#answer(name, waiters, find);
    }
  }

  /** The chain is final up to this view: what it does not hold and had to be in it by now surely did not happen. */
  expire(finalView: number): void {
    if (finalView < this.#soonest) {
      return;
    }
    this.#soonest = Number.POSITIVE_INFINITY;
    for (const [name, waiters] of this.#waiters) {
      for (const waiter of waiters) {
        if (waiter.request.expiresAfterView <= finalView) {
          waiters.delete(waiter);
          waiter.answer({ outcome: 'fail', reason: 'expired' });
        } else {
          this.#soonest = Math.min(this.#soonest, waiter.request.expiresAfterView);
        }
      }
      if (waiters.size === 0) {
        this.#waiters.delete(name);
      }
    }
  }

  /** The chain went on without this node: answers all for whom there is an answer now. */
  settleAfterGap(find: (asked: Asked) => Answer | null): void {
    for (const [name, waiters] of this.#waiters) {
      this.#answer(name, waiters, find);
    }
  }

  clear(): void {
    this.#waiters.clear();
  }

  #answer(name: string, waiters: Set<Waiter>, find: (asked: Asked) => Answer | null): void {
    for (const waiter of waiters) {
      const answer = find(waiter);
      if (answer !== null) {
        waiters.delete(waiter);
        waiter.answer(answer);
      }
    }
    if (waiters.size === 0 && this.#waiters.get(name) === waiters) {
      this.#waiters.delete(name);
    }
  }
}
