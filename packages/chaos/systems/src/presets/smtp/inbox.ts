import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Mail {
  /** Both are those of the envelope, so `to` has the blind copies too. */
  readonly from: string;
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

/** A later mail has a higher id. */
type Stored = Mail & { readonly id: number };

const sizeOf = (mail: Stored): number => JSON.stringify(mail).length;

/** The latest mails, each in a file of its own, so that they survive a kill. */
export class Inbox {
  readonly #folder: string;
  readonly #most: { readonly mails: number; readonly characters: number };
  readonly #mails = new Set<Stored>();
  #characters = 0;
  #lastId = 0;

  constructor(folder: string, most = { mails: 10_000, characters: 64 * 2 ** 20 }) {
    this.#folder = folder;
    this.#most = most;
    const ids = readdirSync(folder).flatMap((name) => /^(\d+)\.json$/.exec(name)?.[1] ?? []);
    for (const id of ids.map(Number).sort((one, other) => one - other)) {
      try {
        this.#keep(JSON.parse(readFileSync(this.#pathOf(id), 'utf8')));
      } catch {
        // A kill has cut this file short, before its mail was acknowledged.
        rmSync(this.#pathOf(id));
      }
    }
  }

  /** The oldest first. */
  get mails(): readonly Stored[] {
    return [...this.#mails];
  }

  add(mail: Mail): void {
    const stored = { id: this.#lastId + 1, ...mail };
    writeFileSync(this.#pathOf(stored.id), JSON.stringify(stored));
    this.#keep(stored);
    for (const oldest of this.#mails) {
      if (this.#mails.size <= this.#most.mails && this.#characters <= this.#most.characters) break;
      this.remove(oldest);
    }
  }

  remove(mail: Stored): void {
    rmSync(this.#pathOf(mail.id), { force: true });
    if (this.#mails.delete(mail)) this.#characters -= sizeOf(mail);
  }

  #keep(mail: Stored): void {
    this.#lastId = mail.id;
    this.#mails.add(mail);
    this.#characters += sizeOf(mail);
  }

  #pathOf(id: number): string {
    return join(this.#folder, `${id}.json`);
  }
}
