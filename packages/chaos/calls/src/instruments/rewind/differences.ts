import type { RowChange } from '@qflow/protocols/readers';

const MOST_BYTES = 256 * 2 ** 20;
const BYTES_PER_CHANGE = 150;

const undone = ({ table, key, before, after }: RowChange): RowChange => ({ table, key, before: after, after: before });

const idOf = ({ table, key }: RowChange): string => `${table}\0${key}`;

function netOf(changes: readonly RowChange[]): readonly RowChange[] {
  const net = new Map<string, RowChange>();
  for (const change of changes) {
    const id = idOf(change);
    net.set(id, { ...change, before: (net.get(id) ?? change).before });
  }
  return [...net.values()].filter(({ before, after }) => before !== after);
}

/** The checkpoints of one store or folder, each as its difference from the one before. They count from 0. */
export class Differences {
  readonly #steps: (readonly RowChange[])[] = [];
  /** The live state is this checkpoint with the drift. */
  #base = 0;
  #drift: readonly RowChange[] = [];
  #bytes = 0;

  /** Takes every change of the live state, those of a rewind too. So a rewind that fails halfway confuses nothing. */
  follow(changes: readonly RowChange[]): void {
    if (changes.length > 0 && this.#steps.length > 0) this.#drift = netOf([...this.#drift, ...changes]);
  }

  get isFull(): boolean {
    return this.#bytes > MOST_BYTES;
  }

  checkpoint(): void {
    if (this.#base < this.#steps.length - 1) this.moveTo(this.#steps.length - 1);
    // The text before a change is shared with an earlier step, or was within the bound of the store.
    for (const { key, after = '' } of this.#drift) this.#bytes += BYTES_PER_CHANGE + key.length + after.length;
    this.#base = this.#steps.push(this.#drift) - 1;
    this.#drift = [];
  }

  /** Keeps only the latest checkpoint, which has to be the base. */
  forgetEarlier(): void {
    this.#steps.fill([]);
    this.#bytes = 0;
  }

  between(from: number, to: number): readonly RowChange[] {
    return from > to ? this.between(to, from).map(undone) : netOf(this.#steps.slice(from + 1, to + 1).flat());
  }

  hasChangedOlder(older: number, since: number): boolean {
    const newer = new Set(this.between(older, since).flatMap((one) => (one.before === undefined ? idOf(one) : [])));
    return this.towards(since).some((one) => one.after !== undefined && !newer.has(idOf(one)));
  }

  /** The changes that lead from the live state to a checkpoint. */
  towards(checkpoint: number): readonly RowChange[] {
    return netOf([...this.#drift.map(undone), ...this.between(this.#base, checkpoint)]);
  }

  /** The same, and further rewinds to that checkpoint pass no step. */
  moveTo(checkpoint: number): readonly RowChange[] {
    const changes = this.towards(checkpoint);
    [this.#base, this.#drift] = [checkpoint, changes.map(undone)];
    return changes;
  }
}
