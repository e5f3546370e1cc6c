import { setTimeout as sleep } from 'node:timers/promises';

const RETRY_MS = 200;

export class TimedOut extends Error {
  override readonly name = 'TimeoutError';
}

/** One timeout for several steps. */
export class Deadline {
  readonly #withinMs: number;
  readonly #endMs: number;

  constructor(withinMs: number) {
    this.#withinMs = Math.round(withinMs);
    this.#endMs = performance.now() + withinMs;
  }

  get leftMs(): number {
    return Math.max(0, this.#endMs - performance.now());
  }

  /** The work itself goes on after a timeout. @throws TimedOut */
  async race<Result>(work: Result | Promise<Result>, awaited = 'response'): Promise<Result> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new TimedOut(`no ${awaited} within ${this.#withinMs} ms`)), this.leftMs);
    });
    return Promise.race([work, late]).finally(() => clearTimeout(timer));
  }

  /** Repeats idempotent work until it succeeds. @throws the last error, and the server's in preference to a timeout */
  async retry(work: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    let failure: unknown;
    do {
      try {
        await work();
        return;
      } catch (error) {
        if (failure === undefined || !(error instanceof TimedOut)) failure = error;
      }
      await sleep(RETRY_MS, undefined, { signal });
    } while (this.leftMs > 0);
    throw failure;
  }
}
