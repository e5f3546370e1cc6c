import { isMainThread } from 'node:worker_threads';
import { quietly } from '../../quietly.ts';
import { setTimeout } from '../hooks/originals.ts';
import { settings } from '../tool/settings.ts';
import { Counters } from './counters.ts';
import { append, removeAnswer, stateOf, writeAnswer } from './log.ts';
import { sourcesOfScript } from './sources.ts';

const POLL_MS = 4;
const PAUSED_POLL_MS = 40;

const { service } = settings.coverage!;

/** Tells the files and functions of this thread. Any error makes it blind, and none reaches the application. */
export class Recorder {
  readonly #loaded = new Set<string>();
  /** Absent once blind. */
  #counters: Counters | undefined = quietly(() => new Counters());
  #seesScripts = false;
  /** Absent while the tool need not wait for this thread. */
  #answered: number | undefined;

  constructor() {
    if (this.#counters === undefined) this.goBlind();
    // Cases restart servers, and the debugger slows a start.
    this.#attempt((counters) => (isMainThread && stateOf('paused') ? this.#enlist() : this.#seeScripts(counters)));
  }

  goBlind(): void {
    this.#counters = undefined;
    quietly(() => append([{ service, isBlind: true }]));
    removeAnswer();
  }

  flush(): void {
    this.#attempt((counters) => stateOf('paused') || append(this.#take(counters)));
  }

  /** Jest loads all modules anew in a context for each test file. */
  releaseOldScripts(): void {
    if (!this.#counters?.holdsManyScripts || stateOf('paused')) return;
    this.flush();
    this.#attempt((counters) => counters.restart());
  }

  /** A blocked thread cannot answer, so it tells its functions beforehand. */
  whileBlocked<Result>(block: () => Result): Result {
    if (this.#answered === undefined) return block();
    const wasPaused = quietly(() => stateOf('paused'));
    this.flush();
    removeAnswer();
    try {
      return block();
    } finally {
      this.#attempt((counters) => {
        if (wasPaused && !stateOf('paused')) this.#take(counters);
        this.#answer(stateOf('asked'));
      });
    }
  }

  #take(counters: Counters) {
    this.#seeScripts(counters);
    return counters.take();
  }

  #seeScripts(counters: Counters): void {
    if (this.#seesScripts) return;
    this.#seesScripts = true;
    counters.onScript((script) =>
      this.#attempt(() => {
        const sources = sourcesOfScript(script.url, script.sourceMapURL);
        if (sources === undefined) return;
        append(sources.loaded.filter((file) => !this.#loaded.has(file)).map((loaded) => ({ service, loaded })));
        for (const file of sources.loaded) this.#loaded.add(file);
        if (!sources.hasChanged) return;
        counters.watch(script, sources);
        this.#enlist();
      }),
    );
  }

  #enlist(): void {
    if (this.#answered !== undefined) return;
    this.#answer(stateOf('asked'));
    this.#pollLater();
  }

  #pollLater(): void {
    const poll = (counters: Counters) => {
      const asked = stateOf('asked');
      if (asked !== this.#answered) {
        const lines = this.#take(counters);
        if (!stateOf('paused')) append(lines);
        this.#answer(asked);
      }
      this.#pollLater();
    };
    setTimeout(() => this.#attempt(poll), stateOf('paused') ? PAUSED_POLL_MS : POLL_MS).unref();
  }

  #answer(asked: number): void {
    this.#answered = asked;
    if (this.#counters !== undefined) writeAnswer(asked);
  }

  #attempt(action: (counters: Counters) => unknown): void {
    try {
      if (this.#counters !== undefined) action(this.#counters);
    } catch {
      this.goBlind();
    }
  }
}
