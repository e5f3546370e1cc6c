import { setImmediate } from 'node:timers/promises';

/** A clock that jumps to the next timer as soon as nothing else can run. */
export class VirtualTime {
  #nowMs = 0;
  readonly #timers: { atMs: number; wake(): void }[] = [];

  readonly nowNs = (): number => this.#nowMs * 1e6;

  readonly sleep = (ms: number): Promise<void> =>
    new Promise((wake) => {
      const atMs = this.#nowMs + ms;
      this.#timers.splice(this.#timers.findLastIndex((timer) => timer.atMs <= atMs) + 1, 0, { atMs, wake });
    });

  async run<Result>(work: Promise<Result>): Promise<Result> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => (isOver = true));
    while (!isOver) {
      await setImmediate();
      const next = this.#timers.shift();
      this.#nowMs = next?.atMs ?? this.#nowMs;
      next?.wake();
    }
    return work;
  }
}
