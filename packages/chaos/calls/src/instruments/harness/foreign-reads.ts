import type { Json } from '@qflow/checkers';

const toolValue = /qc[0-9a-f]{12}v\d/g;

interface Shown {
  readonly subject: string;
  /** The fields with which it has asked. Reads of one shared record have the same. */
  readonly address: string;
  readonly showsOwn: boolean;
  readonly others: readonly string[];
}

/** Notices a read that shows the value of another item in place of its own, however soon the next read is right. */
export class ForeignReads {
  /** The address at which each value was rightly shown. */
  readonly #addresses = new Map<string, string>();
  /** Reads that list other items beside their own. */
  readonly #lists = new Set<string>();
  readonly #reads: Shown[] = [];

  /** @param own a text with all values of the item that was read */
  note(subject: string, address: string, own: string, body: Json): void {
    const shown = [...new Set(JSON.stringify(body).match(toolValue))];
    const others = shown.filter((value) => !own.includes(value));
    for (const value of shown) if (own.includes(value)) this.#addresses.set(`${subject} ${value}`, address);
    if (others.length > 0 && !this.#lists.has(subject))
      this.#reads.push({ subject, address, others, showsOwn: others.length < shown.length });
  }

  /** Takes the reads so far as sound, since they had neither a race nor a fault. */
  trust(): void {
    for (const { subject } of this.#take()) this.#lists.add(subject);
  }

  /** The operation whose read was wrong since `trust`. */
  find(): string | undefined {
    const reads = this.#take();
    for (const { subject, showsOwn } of reads) if (showsOwn) this.#lists.add(subject);
    return reads.find(({ subject }) => !this.#lists.has(subject))?.subject;
  }

  #take(): readonly Shown[] {
    return this.#reads
      .splice(0)
      .filter(({ subject, address, others }) =>
        others.some((value) => (this.#addresses.get(`${subject} ${value}`) ?? address) !== address),
      );
  }
}
