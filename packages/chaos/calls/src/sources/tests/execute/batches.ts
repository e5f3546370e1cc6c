/** For each worker. */
const FIRST_BATCH = 2;
/** Without a time limit, a run with so few batches ends soon anyway, and a further start would only slow it. */
const BATCHES_OF_SHORT_RUN = 10;

/**
 * Decides how many of the most urgent pause plans a round takes. A runner keeps its own order of tests, so only separate rounds can put
 * the risky ones first. Each round costs a start of the command, so there are few: a small one, and then each for half of the time that
 * is left. With 100 s left, and 2 s for each pause plan so far, the next round takes 25.
 */
export class Batches {
  readonly #first: number;
  readonly #done = { pausePlans: 0, ms: 0 };

  constructor(workers: number) {
    this.#first = FIRST_BATCH * workers;
  }

  /** @param leftMs infinite without a time limit */
  sizeOf(due: number, leftMs: number): number {
    const { pausePlans, ms } = this.#done;
    if (pausePlans > 0) return Math.max(this.#first, Math.floor((leftMs / 2) * (pausePlans / ms)));
    return leftMs === Number.POSITIVE_INFINITY && due <= BATCHES_OF_SHORT_RUN * this.#first ? due : this.#first;
  }

  /** After a round. */
  note(pausePlans: number, ms: number): void {
    this.#done.pausePlans += pausePlans;
    this.#done.ms += ms;
  }
}
