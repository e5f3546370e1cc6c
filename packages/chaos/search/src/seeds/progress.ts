import type { Tally } from './tally.ts';
import type { Worlds } from './worlds.ts';

/** How often a line is written at most, in milliseconds. */
const EVERY_MS = 2_000;

/** Tells how far the runs have come: now and then while runs end, and once at the end. */
export class Progress {
  readonly #tally: Tally;
  readonly #worlds: Pick<Worlds, 'progress'>;
  readonly #say: (line: string) => void;
  readonly #startMs = performance.now();
  #saidMs = performance.now();
  #saidRuns = -1;

  constructor(tally: Tally, worlds: Pick<Worlds, 'progress'>, say: (line: string) => void) {
    this.#tally = tally;
    this.#worlds = worlds;
    this.#say = say;
  }

  ended(): void {
    if (performance.now() - this.#saidMs >= EVERY_MS) this.tell();
  }

  /** Unless the last line says the same already. */
  tell(): void {
    if (this.#saidRuns === this.#tally.runs) return;
    this.#saidRuns = this.#tally.runs;
    this.#saidMs = performance.now();
    const { runs, failures } = this.#tally;
    const tookS = (this.#saidMs - this.#startMs) / 1_000;
    const rate = runs / tookS;
    const { done, leftS } = this.#worlds.progress(runs, tookS);
    const open = this.#tally.count('inconclusive') + this.#tally.count('not-runnable');
    this.#say(
      `${done}, ${rate.toFixed(1)} runs/s, ${(this.#tally.virtualMs / 1_000 / tookS).toFixed(1)} virtual s/s, ` +
        `${failures} failed, ${open} open${leftS === 0 ? '' : `, about ${leftS} s left`}`,
    );
  }
}
