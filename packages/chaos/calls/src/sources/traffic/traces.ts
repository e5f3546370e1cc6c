import { createHash } from 'node:crypto';
import { type Call, keyOf } from '../../instruments/trace/call.ts';

export const MOST_CALLS = 50_000;

/** Keeps each distinct trace once. Beyond a bound, the first of its endpoint stands for a new one. */
export class Traces {
  readonly #all = new Map<string, readonly Call[]>();
  #calls = 0;

  keep(endpoint: string, trace: readonly Call[]): readonly Call[] {
    const key = createHash('sha1')
      .update(trace.map((call) => `${keyOf(call)} ${call.isEmpty}`).join())
      .digest('hex');
    const known = this.#all.get(key) ?? (this.#calls > MOST_CALLS ? this.#all.get(endpoint) : undefined);
    const kept = known ?? trace.map(({ http, ...call }) => call);
    this.#calls += known ? 0 : kept.length;
    for (const name of known ? [endpoint] : [endpoint, key]) if (!this.#all.has(name)) this.#all.set(name, kept);
    return kept;
  }
}
