/** Why an asking is given up. No error: making one for each costs more than the asking. */
const givenUp = 'given up';

/** An AbortController that comes into being when its signal is read: making one costs more than asking a node in process. */
export class Giving {
  #controller: AbortController | null = null;
  #isUp = false;

  get signal(): AbortSignal {
    if (this.#controller === null) {
      this.#controller = new AbortController();
      if (this.#isUp) {
        this.#controller.abort(givenUp);
      }
    }
    return this.#controller.signal;
  }

  up(): void {
    this.#isUp = true;
    this.#controller?.abort(givenUp);
  }
}
