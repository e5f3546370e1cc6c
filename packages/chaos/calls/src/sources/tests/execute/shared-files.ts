import { dirname } from 'node:path';
import type { Worker } from '../worker/worker.ts';

const ancestryOf = (path: string): readonly string[] =>
  dirname(path) === path ? [] : [path, ...ancestryOf(dirname(path))];

/** Keeps the workers that run at once from changing each other's files, where they have no sandbox. */
export class SharedFiles {
  readonly #onConflict: (path: string) => void;
  /** The first worker that has changed each path. */
  readonly #users = new Map<string, Worker>();

  constructor(onConflict: (path: string) => void) {
    this.#onConflict = onConflict;
  }

  /** @throws Error where the worker has to end, since it may not change this path */
  claim(path: string, worker: Worker): void {
    const shared = ancestryOf(path).find((one) => {
      const user = this.#users.get(one);
      return user !== undefined && user !== worker && !user.isRetired;
    });
    if (shared === undefined) return void this.#users.set(path, worker);
    this.#onConflict(shared);
    const error = new Error(`two workers would change ${shared}`);
    worker.retire(error);
    throw error;
  }
}
