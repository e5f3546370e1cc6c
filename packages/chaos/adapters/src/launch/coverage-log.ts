import { closeSync, constants, fstatSync, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { CoverageLine } from '../contract.ts';
import { answersFolderOf, FIELDS, type Field, stateFileOf } from '../coverage-state.ts';
import { quietly } from '../quietly.ts';
import { awaitAnswers } from './coverage-answers.ts';

const MOST_BYTES = 64 * 2 ** 20;
const ANSWER_TIMEOUT_MS = 10_000;

/** The tool's end of `CoverageSettings.logFile`. Each method blocks until the Node.js processes with a changed file have answered. */
export class CoverageLog {
  readonly path: string;
  readonly #timeoutMs: number;
  readonly #blindServices: string[] = [];
  #readBytes = 0;
  #isPaused = false;

  constructor(stacksFile: string, timeoutMs = ANSWER_TIMEOUT_MS) {
    this.path = `${stacksFile}.coverage`;
    this.#timeoutMs = timeoutMs;
  }

  /** The lines since the last call, each once. A log that is too long to read gives `isBlind` for a service without a name. */
  take(): readonly CoverageLine[] {
    if (!this.#isPaused) this.#ask();
    const texts = new Set(this.#read().split('\n'));
    this.#update('read', (count) => count + 1);
    const blind = this.#blindServices.splice(0).map((service) => ({ service, isBlind: true as const }));
    return [...[...texts].flatMap((text) => lineOf(text) ?? []), ...blind];
  }

  /** No process tells a function until `resume`. The next `take` still has the earlier ones. */
  pause(): void {
    this.#setPaused(true);
  }

  resume(): void {
    this.#setPaused(false);
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#ask();
    this.#isPaused = isPaused;
    this.#update('paused', () => Number(isPaused));
  }

  #ask(): void {
    const asked = this.#update('asked', (count) => count + 1);
    this.#blindServices.push(...awaitAnswers(answersFolderOf(this.path), asked, this.#timeoutMs));
  }

  #update(field: Field, change: (old: number) => number): number {
    mkdirSync(dirname(this.path), { recursive: true });
    const descriptor = openSync(stateFileOf(this.path), constants.O_RDWR | constants.O_CREAT);
    try {
      const state = new Uint32Array(Object.keys(FIELDS).length);
      readSync(descriptor, state, 0, state.byteLength, 0);
      const value = change(state[FIELDS[field]]!);
      writeSync(descriptor, state.with(FIELDS[field], value), 0, state.byteLength, 0);
      return value;
    } finally {
      closeSync(descriptor);
    }
  }

  #read(): string {
    const descriptor = quietly(() => openSync(this.path, 'r'));
    if (descriptor === undefined) return '';
    try {
      const { size } = fstatSync(descriptor);
      if (size < this.#readBytes) this.#readBytes = 0;
      if (size - this.#readBytes > MOST_BYTES) {
        this.#blindServices.push('');
        this.#readBytes = size;
      }
      const bytes = Buffer.alloc(size - this.#readBytes);
      readSync(descriptor, bytes, 0, bytes.length, this.#readBytes);
      const wholeBytes = bytes.lastIndexOf('\n') + 1;
      this.#readBytes += wholeBytes;
      return bytes.toString('utf8', 0, wholeBytes);
    } finally {
      closeSync(descriptor);
    }
  }
}

function lineOf(text: string): CoverageLine | undefined {
  // Half a line of a killed process may stand before a whole one.
  const { service, loaded, isBlind, file, line } = quietly(() => JSON.parse(text.slice(text.lastIndexOf('{"')))) ?? {};
  if (typeof file === 'string' && Number.isInteger(line) && line > 0) return { file, line };
  if (typeof service !== 'string') return undefined;
  if (typeof loaded === 'string') return { service, loaded };
  return isBlind === true ? { service, isBlind } : undefined;
}
