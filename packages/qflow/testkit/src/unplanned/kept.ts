import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';

/** Values by their names in a file, for as long as what they were made from is the same: work that was broken off goes on there. */
export class Kept<Value> {
  readonly #path: string;
  readonly #values = new Map<string, Value>();

  constructor(path: string, madeFrom: string) {
    this.#path = path;
    const first = createHash('sha256').update(madeFrom).digest('hex');
    const [known, ...lines] = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
    if (known !== first) writeFileSync(path, `${first}\n`);
    else for (const line of lines.slice(0, -1)) this.#values.set(...(JSON.parse(line) as [string, Value]));
  }

  get(name: string): Value | undefined {
    return this.#values.get(name);
  }

  set(name: string, value: Value): void {
    this.#values.set(name, value);
    appendFileSync(this.#path, `${JSON.stringify([name, value])}\n`);
  }
}
