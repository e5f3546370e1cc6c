const BUCKET_MS = 100;

interface Bucket {
  due: number;
  served: number;
}

/** Operations by the time at which they ended. */
interface Ends {
  unserved: number;
  /** From when they were due, of those that were served. */
  readonly latenciesMs: number[];
}

/** How many operations fell due and were served, live, by the time of their intended start. Milliseconds of the run's clock. */
export class Tally {
  readonly #buckets = new Map<number, Bucket>();
  readonly #ends = new Map<number, Ends>();
  #completed = 0;
  #unserved = 0;

  due(atMs: number): void {
    this.#bucketOf(atMs).due += 1;
  }

  ended(dueMs: number, isServed: boolean, atMs: number): void {
    const ends = this.#endsOf(atMs);
    if (isServed) {
      ends.latenciesMs.push(atMs - dueMs);
      this.#bucketOf(dueMs).served += 1;
      this.#completed += 1;
    } else {
      ends.unserved += 1;
      this.#unserved += 1;
    }
  }

  /** Operations that were served, ever. */
  get served(): number {
    return this.#completed;
  }

  /** Operations that failed or whose outcome is unknown, ever. */
  get unserved(): number {
    return this.#unserved;
  }

  /** Of the operations due in an interval (rounded to tenths of a second), how many there were and how many are served by now. */
  between(fromMs: number, toMs: number): { readonly due: number; readonly served: number } {
    let due = 0;
    let served = 0;
    for (let place = Math.ceil(fromMs / BUCKET_MS); place < Math.floor(toMs / BUCKET_MS); place++) {
      const bucket = this.#buckets.get(place);
      due += bucket?.due ?? 0;
      served += bucket?.served ?? 0;
    }
    return { due, served };
  }

  /** How many operations ended in an interval (rounded to tenths of a second), whenever they were due. */
  endedIn(fromMs: number, toMs: number): { readonly served: number; readonly unserved: number } {
    let served = 0;
    let unserved = 0;
    for (const ends of this.#endsBetween(fromMs, toMs)) {
      served += ends.latenciesMs.length;
      unserved += ends.unserved;
    }
    return { served, unserved };
  }

  /** A quantile of the latencies of operations that ended served in an interval, or null when none did. */
  latencyMs(quantile: number, fromMs: number, toMs: number): number | null {
    const latencies = this.#endsBetween(fromMs, toMs)
      .flatMap(({ latenciesMs }) => latenciesMs)
      .sort((one, other) => one - other);
    return latencies[Math.min(latencies.length - 1, Math.floor(quantile * latencies.length))] ?? null;
  }

  /** The share that was served, or null when nothing fell due. */
  share(fromMs: number, toMs: number): number | null {
    const { due, served } = this.between(fromMs, toMs);
    return due === 0 ? null : served / due;
  }

  #endsBetween(fromMs: number, toMs: number): readonly Ends[] {
    const found: Ends[] = [];
    for (let place = Math.ceil(fromMs / BUCKET_MS); place < Math.floor(toMs / BUCKET_MS); place++) {
      const ends = this.#ends.get(place);
      if (ends !== undefined) found.push(ends);
    }
    return found;
  }

  #endsOf(timeMs: number): Ends {
    const place = Math.floor(timeMs / BUCKET_MS);
    let ends = this.#ends.get(place);
    if (ends === undefined) {
      ends = { unserved: 0, latenciesMs: [] };
      this.#ends.set(place, ends);
    }
    return ends;
  }

  #bucketOf(timeMs: number): Bucket {
    const place = Math.floor(timeMs / BUCKET_MS);
    let bucket = this.#buckets.get(place);
    if (bucket === undefined) {
      bucket = { due: 0, served: 0 };
      this.#buckets.set(place, bucket);
    }
    return bucket;
  }
}
