import type { Log, Storage } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { decodeRecord, restoreOrWipe } from '../codec/log-record.ts';
import { type Closing, closingCodec } from './closing.ts';

const logName = 'epochs';

/** How each epoch ended that this node knows to be over, oldest first. */
export class EpochRecord {
  readonly #log: Log;
  readonly #closings: Closing[] = [];

  /** @throws StorageFailed, StorageCorrupt, Error when the log holds what this engine never wrote */
  constructor(storage: Storage) {
    this.#log = storage.openLog(logName);
    for (const [position, bytes] of [...this.#log.records()].entries()) {
      this.#take(decodeRecord(closingCodec, bytes, { name: logName, advice: restoreOrWipe }, position));
    }
  }

  get closings(): readonly Closing[] {
    return this.#closings;
  }

  /** Those from this epoch on, as far as one follows on the other. A node lacks those from before it came, and whatever it lost. */
  from(epoch: number): readonly Closing[] {
    const later = this.#closings.filter((closing) => closing.epoch >= epoch);
    return later.filter((closing, place) => closing.epoch === later[0]!.epoch + place);
  }

  /** Durable when it returns. @throws StorageFailed */
  add(closing: Closing): void {
    if (closing.epoch <= (this.#closings.at(-1)?.epoch ?? -1)) {
      return;
    }
    this.#log.append(encode(closingCodec, closing));
    this.#log.sync();
    this.#take(closing);
  }

  /** A disk that refused one may have it all the same, and then again. */
  #take(closing: Closing): void {
    if (closing.epoch > (this.#closings.at(-1)?.epoch ?? -1)) {
      this.#closings.push(closing);
    }
  }

  close(): void {
    this.#log.close();
  }
}
