/**
 * What clients have asked of this node alone, and still wait for. An engine that stops answers nobody, so the next one is asked. Nothing
 * happens twice: changes are answered in the turn in which they are made, and a block is the same however often it is put.
 */
export class Unanswered {
  readonly #askings = new Set<() => void>();

  /** @param ask asks the present engine */
  add<Answer>(ask: (heard: (answer: Answer) => void) => void, answer: (answer: Answer) => void): void {
    const asking = (): void =>
      ask((given) => {
        this.#askings.delete(asking);
        answer(given);
      });
    this.#askings.add(asking);
    try {
      asking();
    } catch (thrown) {
      this.#askings.delete(asking);
      throw thrown;
    }
  }

  askAgain(): void {
    for (const asking of [...this.#askings]) {
      asking();
    }
  }

  clear(): void {
    this.#askings.clear();
  }
}
