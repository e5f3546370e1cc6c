import type { TappedConnection, Trace } from '../wire/tapped-connection.ts';
import { describe } from './shape.ts';

export interface Source {
  readonly queue: string;
  /** The broker forgets a message as it sends it. */
  readonly isNoAck: boolean;
}

/** The tags that an ack or a nack means. With `multiple`, 0 stands for all. */
export function covered(open: ReadonlyMap<number, unknown>, tag: number, isMultiple: boolean): readonly number[] {
  if (isMultiple) return [...open.keys()].filter((one) => tag === 0 || one <= tag);
  return open.has(tag) ? [tag] : [];
}

/** The consumers of one channel, and their unacknowledged messages. Each consumer has one open call, like a blocking pop. */
export class Deliveries {
  readonly #tap: TappedConnection;
  readonly #consumers = new Map<string, Source & { readonly trace: Trace }>();
  /** The queue of each delivery tag. */
  readonly #unacknowledged = new Map<number, string>();

  constructor(tap: TappedConnection) {
    this.#tap = tap;
  }

  consume(consumer: string, { queue, isNoAck }: Source): void {
    const trace = this.#tap.expect(describe('deliver', 'read', queue, isNoAck));
    this.#consumers.set(consumer, { queue, isNoAck, trace });
  }

  cancel(consumer: string): void {
    const found = this.#consumers.get(consumer);
    if (found) this.#tap.record(found.trace, { outcome: 'ok', isEmpty: true, isInTransaction: false });
    this.#consumers.delete(consumer);
  }

  deliver(consumer: string, tag: number): void {
    const found = this.#consumers.get(consumer);
    if (found === undefined) return;
    this.add(tag, found);
    this.#tap.record(found.trace, { outcome: 'ok', isDurable: found.isNoAck, isInTransaction: false });
    this.consume(consumer, found);
  }

  add(tag: number, { queue, isNoAck }: Source): void {
    if (isNoAck || this.#unacknowledged.has(tag)) return;
    this.#unacknowledged.set(tag, queue);
    this.#tap.unacknowledged += 1;
  }

  queueOf(tag: number): string {
    return this.#unacknowledged.get(tag) ?? this.#unacknowledged.values().next().value ?? '#';
  }

  remove(tag: number, isMultiple: boolean): void {
    const tags = covered(this.#unacknowledged, tag, isMultiple);
    for (const one of tags) this.#unacknowledged.delete(one);
    this.#tap.unacknowledged -= tags.length;
  }

  close(): void {
    for (const consumer of this.#consumers.keys()) this.cancel(consumer);
    this.remove(0, true);
  }
}
