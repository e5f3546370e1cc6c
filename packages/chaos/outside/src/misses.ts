/** A call that got no answer as its provider would give it. `call` is a method with a path, and `{id}` for each id. */
export type Miss = { readonly host: string } & (
  | {
      readonly cause: 'unanswered' | 'stale' | 'repeated';
      readonly call: string;
      readonly key: string;
      readonly records: boolean;
    }
  | { readonly cause: 'handshake' | 'unreachable'; readonly code: string }
  | { readonly cause: 'not-http' }
);

const MOST_MISSES = 200;

/** The distinct misses of one deployment. */
export class Misses {
  /** Of all so far, with repeats. */
  count = 0;
  readonly #latest = new Map<string, { readonly miss: Miss; readonly place: number }>();

  add(miss: Miss): void {
    this.#latest.set(JSON.stringify(miss), { miss, place: this.count++ });
    if (this.#latest.size > MOST_MISSES) this.#latest.delete(this.#latest.keys().next().value!);
  }

  since(count: number): readonly Miss[] {
    return [...this.#latest.values()].filter(({ place }) => place >= count).map(({ miss }) => miss);
  }
}
