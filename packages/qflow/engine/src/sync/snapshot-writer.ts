import { type Clock, StorageFailed, type Timer } from '@qflow/ports';
import type { SnapshotForm } from '../consensus/application.ts';
import type { BaseRecord } from '../consensus/vote-log.ts';
import type { KeptSnapshot } from './kept-snapshot.ts';
import type { Manifest } from './manifest.ts';
import type { SnapshotStore } from './snapshot-store.ts';

/** What is written in one turn, about; then everything else has its turn. */
const turnBytes = 64 * 1024;
const usualPauseMs = 4;

export interface SnapshotWriterParts<State> {
  readonly clock: Clock;
  readonly store: SnapshotStore;
  readonly form: SnapshotForm<State>;
  readonly pauseMs?: number | undefined;
  manifestOf(snapshot: KeptSnapshot<State>): Manifest | null;
  onBegun(of: { readonly height: number; readonly pieces: number }): void;
  /** It is whole on disk. */
  onWritten(base: BaseRecord, size: { readonly pieces: number; readonly bytes: number }): void;
  onFailed(failure: StorageFailed, height: number): void;
}

/** Writes snapshots to disk a little at a time, so that nothing else waits for them. */
export class SnapshotWriter<State> {
  readonly #parts: SnapshotWriterParts<State>;
  #timer: Timer | null = null;
  /** Taken while another is being written: only the newest is worth writing. */
  #next: KeptSnapshot<State> | null = null;

  constructor(parts: SnapshotWriterParts<State>) {
    this.#parts = parts;
  }

  write(snapshot: KeptSnapshot<State>): void {
    if (this.#timer !== null) {
      this.#next = snapshot;
      return;
    }
    const manifest = this.#parts.manifestOf(snapshot);
    const [header] = manifest?.headers ?? [];
    if (manifest === null || header === undefined) {
      return;
    }
    const { height, view } = header;
    const base: BaseRecord = { type: 'base', height, view, certificate: manifest.certificate };
    this.#soon(snapshot, manifest, base, { index: -1, bytes: 0 });
  }

  /** A snapshot from peers takes the place where this one was being written. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
    this.#next = null;
  }

  #soon(
    snapshot: KeptSnapshot<State>,
    manifest: Manifest,
    base: BaseRecord,
    at: { readonly index: number; readonly bytes: number },
  ): void {
    this.#timer = this.#parts.clock.after(this.#parts.pauseMs ?? usualPauseMs, () => {
      try {
        this.#turn(snapshot, manifest, base, at);
      } catch (thrown) {
        if (!(thrown instanceof StorageFailed)) {
          throw thrown;
        }
        this.#done();
        this.#parts.onFailed(thrown, base.height);
      }
    });
  }

  #turn(
    snapshot: KeptSnapshot<State>,
    manifest: Manifest,
    base: BaseRecord,
    at: { readonly index: number; readonly bytes: number },
  ): void {
    const { store, form, onBegun, onWritten } = this.#parts;
    const pieces = manifest.outline.length;
    let { index, bytes } = at;
    if (index < 0) {
      store.begin(manifest);
      this.#soon(snapshot, manifest, base, { index: 0, bytes: 0 });
      onBegun({ height: base.height, pieces });
      return;
    }
    const endBytes = bytes + turnBytes;
    for (; index < pieces && bytes < endBytes; index += 1) {
      const piece = manifest.outline[index];
      const content = piece === undefined ? null : form.write(snapshot.state, piece);
      if (content === null) {
        throw new Error(`The snapshot of height ${base.height} lacks its own piece ${index}.`);
      }
      bytes += content.length;
      store.add(index, content);
    }
    if (index < pieces) {
      store.sync();
      this.#soon(snapshot, manifest, base, { index, bytes });
      return;
    }
    store.finish();
    this.#done();
    onWritten(base, { pieces, bytes });
  }

  #done(): void {
    const next = this.#next;
    this.#timer = null;
    this.#next = null;
    if (next !== null) {
      this.write(next);
    }
  }
}
