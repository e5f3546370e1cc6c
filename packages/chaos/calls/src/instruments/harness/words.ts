import { newKey, valueFor } from '@qflow/systems';
import type { NameOf, Names } from '../effects/fields.ts';
import type { Times } from '../effects/generated.ts';

/** The keys and values of one run, each with a label that is the same in every run. */
export class Words implements Names {
  readonly times: Times;
  readonly #issued: Set<string>;
  readonly #labels = new Map<string, string>();

  /** @param issued the words of all runs so far */
  constructor(issued: Set<string>, times: Times) {
    this.times = times;
    this.#issued = issued;
  }

  readonly nameOf: NameOf = (word) => this.#labels.get(word) ?? (this.#issued.has(word) ? 'earlier' : 'other');

  copy(): Words {
    const copy = new Words(this.#issued, this.times);
    for (const [word, label] of this.#labels) copy.#issue(word, label);
    return copy;
  }

  key(label: string): string {
    return this.#issue(newKey(), `key of ${label}`);
  }

  /** A value that this key has not had yet. */
  value(key: string, label: string): string {
    let version = 1;
    while (this.#labels.has(valueFor(key, version))) version += 1;
    return this.#issue(valueFor(key, version), label);
  }

  /** A request or a response with labels in place of the words. */
  labelled(text: string): string {
    return text.replace(/qc[0-9a-f]{12}(v\d)?/g, (word) =>
      this.#labels.has(word) ? `‹${this.#labels.get(word)}›` : word,
    );
  }

  #issue(word: string, label: string): string {
    this.#labels.set(word, label);
    this.#issued.add(word);
    return word;
  }
}
