import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Worker } from '../sandbox/tests/worker.ts';

const ancestryOf = (path: string): readonly string[] =>
  dirname(path) === path ? [] : [path, ...ancestryOf(dirname(path))];

/** Undefined where no such file can be read. */
function digestOfFile(path: string): Promise<string | undefined> {
  const hash = createHash('sha256');
  return pipeline(createReadStream(path), hash).then(
    () => hash.digest('hex'),
    () => undefined,
  );
}

function until({ instruments: { recorder, run } }: Worker, holds: () => boolean): Promise<boolean> {
  function look(): boolean {
    run.heartbeat?.();
    return holds();
  }
  return recorder.until('start', look, Number.POSITIVE_INFINITY);
}

/**
 * Keeps the workers of one round from changing each other's files. A set-up may build the same file in each worker, as it compiles
 * translations. Such workers take turns until their first pause, and no case runs before all files have proved equal.
 */
export class SharedFiles {
  readonly #onConflict: (path: string) => void;
  /** The workers that have changed each path. */
  readonly #users = new Map<string, Set<Worker>>();
  /** The workers before their first pause. */
  readonly #starting: Set<Worker>;
  /** The workers that have changed a file in that time. */
  readonly #builders = new Set<Worker>();
  readonly #waiting = new Set<Worker>();
  /** The digest of each file that a second worker has built again. */
  readonly #rebuilt = new Map<string, string | undefined>();
  #isSpoilt = false;

  constructor(workers: readonly Worker[], onConflict: (path: string) => void) {
    this.#starting = new Set(workers);
    this.#onConflict = onConflict;
  }

  /** A worker has replaced the file of another one, so no test of this round can be trusted. */
  get isSpoilt(): boolean {
    return this.#isSpoilt;
  }

  /** Resolves when the worker may change this path. @throws Error where it has to end instead */
  async claim(path: string, worker: Worker): Promise<void> {
    // Two workers may each want a file of the other, and one of them has to go on.
    const othersAt = (one: string) =>
      [...(this.#users.get(one) ?? [])].filter((user) => user !== worker && !user.isRetired);
    const shared = ancestryOf(path).find((one) => othersAt(one).length > 0);
    if (shared !== undefined) {
      const others = othersAt(shared);
      const mayTakeTurns =
        this.#starting.has(worker) && others.every((one) => this.#builders.has(one) && !this.#waiting.has(one));
      if (shared !== path || !mayTakeTurns) {
        this.#onConflict(shared);
        const error = new Error(`two workers would change ${shared}`);
        worker.retire(error);
        throw error;
      }
      const builder = others.find((one) => this.#starting.has(one));
      if (builder !== undefined) {
        this.#waiting.add(worker);
        await until(worker, () => !this.#starting.has(builder)).finally(() => this.#waiting.delete(worker));
        return this.claim(path, worker);
      }
    }
    if (this.#starting.has(worker)) this.#builders.add(worker);
    this.#users.set(path, (this.#users.get(path) ?? new Set<Worker>()).add(worker));
    if (shared !== undefined && !this.#rebuilt.has(path)) this.#rebuilt.set(path, await digestOfFile(path));
  }

  /** Called at each pause. A worker that has built files waits at its first one until the others have built theirs. */
  async beforePause(worker: Worker): Promise<void> {
    if (!this.#starting.has(worker)) return;
    await this.leave(worker);
    if (this.#builders.has(worker)) await until(worker, () => this.#starting.size === 0);
  }

  /** The worker has reached its first pause, or has ended. */
  async leave(worker: Worker): Promise<void> {
    if (!this.#starting.has(worker)) return;
    for (const [path, digest] of this.#rebuilt) {
      if (!this.#users.get(path)!.has(worker) || (digest !== undefined && digest === (await digestOfFile(path))))
        continue;
      this.#isSpoilt = true;
      this.#onConflict(path);
    }
    this.#starting.delete(worker);
  }
}
