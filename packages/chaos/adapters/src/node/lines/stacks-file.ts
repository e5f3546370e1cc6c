import fs from 'node:fs';
import { dirname } from 'node:path';
import type { Settings } from '../../contract.ts';
import type { FailedCall, StoreError } from '../../failed-call.ts';
import { quietly } from '../../quietly.ts';
import { type Origin, Origins, sitesOf } from './origins.ts';
import { frameOf } from './source-maps.ts';

const MOST_FRAMES = 300;

// Tests mock these later.
const { closeSync, constants, existsSync, openSync, watch, writeSync } = fs;

export class StacksFile {
  /** Present while the file exists. */
  origins: Origins | undefined;
  readonly #path: string;
  readonly #isInTests: boolean;
  #isWatched = false;

  constructor({ stacksFile, tests }: Settings) {
    this.#path = stacksFile;
    this.#isInTests = tests !== undefined;
  }

  refresh(): void {
    const exists = quietly(() => existsSync(this.#path));
    if (!exists) this.origins?.close();
    this.origins = exists ? (this.origins ?? quietly(() => new Origins())) : undefined;
  }

  /** A worker gets no request ahead of its call. In tests, Jest would report the watcher as an open handle. */
  watch(): void {
    if (this.#isWatched || this.#isInTests) return;
    this.#isWatched = true;
    quietly(() => watch(dirname(this.#path), { persistent: false }, () => this.refresh()).on('error', () => undefined));
  }

  append(error: StoreError, origin: Origin | undefined): void {
    const frames = sitesOf(origin)
      .filter((site) => site.getFileName() !== __filename)
      .slice(0, MOST_FRAMES)
      .flatMap((site) => frameOf(site) ?? []);
    const call: FailedCall = { ...error, isInTests: this.#isInTests, frames };
    // Only the tool creates the file. A single write keeps the lines of several processes apart.
    const descriptor = openSync(this.#path, constants.O_WRONLY | constants.O_APPEND);
    try {
      writeSync(descriptor, `${JSON.stringify(call)}\n`);
    } finally {
      closeSync(descriptor);
    }
  }
}
