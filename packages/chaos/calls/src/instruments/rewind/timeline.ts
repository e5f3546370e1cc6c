import { type Cluster, type Folders, type LeftOut, messageOf } from '@qflow/core';
import { type AddedIndex, type RowEdit, StoreTooLarge } from '@qflow/protocols/readers';
import type { Application } from '@qflow/systems';
import { FolderPart, isFile, openFolders } from './folders.ts';
import { outsidePart } from './outside.ts';
import { cannotRewind, type Part } from './part.ts';
import { isOfApplication, openStore, type StorePart, storesOf, unrewoundIn } from './stores.ts';

export type Checkpoint = number;

/** A live worker may hold a lock for a moment, or write between the reading and the rewind. */
const ATTEMPTS = 3;

/** Earlier states of the stores and folders that the run has created. It has connections of its own, so `ignore` hides nothing. */
export class Timeline {
  readonly #stores: StorePart[] = [];
  readonly #folders: readonly FolderPart[];
  readonly #others: Part[] = [];
  readonly #opened: Folders;
  #ofServices: readonly LeftOut[] = [];
  readonly #takenAtMs: number[] = [];
  #isRecording = true;
  #last: Promise<unknown> = Promise.resolve();

  /** @throws Error in one line, for a store that it must not or cannot write */
  static async open(application: Application, cluster: Cluster): Promise<Timeline> {
    if (application.hosting.target.attached !== undefined)
      throw cannotRewind('an attached system', 'the run has not created its data; let the run start it');
    const stores = await storesOf(application, cluster);
    // An adapter puts the files of tests back.
    const own = application.hosting.tests
      ? []
      : application.services.filter(isOfApplication).flatMap(({ nodes }) => nodes);
    const timeline = new Timeline(
      await openFolders(
        cluster,
        cluster.nodes.filter(({ name }) => own.includes(name)),
      ),
    );
    const outside = application.hosting.outsideOf?.(cluster);
    if (outside !== undefined) timeline.#others.push(outsidePart(outside));
    try {
      for (const store of stores)
        timeline.#stores.push(await attempt(store.name, () => openStore(store.name, store.own)));
      await timeline.#follow(timeline.#parts);
      return timeline;
    } catch (thrown) {
      await timeline.close();
      throw thrown;
    }
  }

  private constructor(opened: Folders) {
    this.#opened = opened;
    this.#folders = opened.folders.map((control) => new FolderPart(control));
  }

  /** For the end of a recording, whose calls may have shown the protocol of a service. @throws Error for a store of others */
  async reviewServices(application: Application, cluster: Cluster): Promise<void> {
    const late = await storesOf(
      application,
      cluster,
      this.#stores.map(({ name }) => name),
    );
    const why = 'it is not rewound, since its protocol showed only during the recording';
    this.#ofServices = [
      ...late.map(({ name }) => ({ what: `the data of ${name}`, why })),
      ...(await unrewoundIn(application, cluster)),
    ];
  }

  /** It can grow with each checkpoint and rewind. */
  get leftOut(): readonly LeftOut[] {
    const ofStores = this.#stores.flatMap(({ name, leftOut }) =>
      (leftOut?.() ?? []).map(({ what, why }) => ({ what: `${what} in ${name}`, why })),
    );
    return [...this.#ofServices, ...ofStores, ...[this.#opened, ...this.#folders].flatMap(({ leftOut }) => leftOut)];
  }

  /** With folders, only before the first rewind. Each call gives a new number. After an error the earlier checkpoints still serve. */
  checkpoint(): Promise<Checkpoint> {
    return this.#inTurn(async () => {
      if (!this.#isRecording && this.#folders.length > 0) throw new RangeError('no checkpoint can follow a rewind');
      const full = this.#parts.find(({ differences }) => differences.isFull);
      if (full)
        throw new Error(`the changes of ${full.name} have filled the memory for checkpoints; record fewer tests`);
      await this.#follow(this.#parts);
      for (const { differences } of this.#parts) differences.checkpoint();
      return this.#takenAtMs.push(Date.now()) - 1;
    });
  }

  /** From any live state: rows, then caches, then files. Sequences only go on. @throws Error in one line */
  rewind(to: Checkpoint, onlyStore?: string): Promise<void> {
    return this.#inTurn(async () => {
      const takenAtMs = this.#takenAtMs[to];
      if (takenAtMs === undefined) throw new RangeError(`there is no checkpoint ${to}`);
      this.#isRecording = false;
      const parts = this.#parts.filter(({ name }) => name === (onlyStore ?? name));
      await this.#follow(parts, (part) => part.restore(part.differences.moveTo(to), takenAtMs));
    });
  }

  /** Changes rows until the next rewind. Resolves with false where no store has one of them, or a store refuses its part. */
  edit(edits: readonly RowEdit[]): Promise<boolean> {
    return this.#inTurn(async () => {
      await this.#follow(this.#stores);
      if (!edits.every((one) => this.#stores.some((store) => store.placesOf(one).length > 0))) return false;
      for (const store of this.#stores) {
        const own = edits.flatMap((one) => store.placesOf(one).map((table) => ({ ...one, table })));
        if (own.length > 0 && !(await store.edit?.(own))) return false;
      }
      return true;
    });
  }

  /** Adds it to each table of this name. It has to be dropped before the next rewind. Undefined where no store takes it. */
  addUniqueIndex(table: string, columns: readonly string[]): Promise<AddedIndex | undefined> {
    return this.#inTurn(async () => {
      const added: AddedIndex[] = [];
      for (const store of this.#stores) added.push(...((await store.addUniqueIndex?.(table, columns)) ?? []));
      const [first] = added;
      async function drop(): Promise<void> {
        // A second call goes on where the first has failed.
        for (; added.length > 0; added.pop()) await added.at(-1)!.drop();
      }
      return first && { ...first, drop: () => this.#inTurn(drop) };
    });
  }

  /** Whether a row, a key or a file that `older` has already has changed since the checkpoint `since`. */
  async hasChangedOlder(older: Checkpoint, since: Checkpoint): Promise<boolean> {
    await this.#inTurn(() => this.#follow(this.#parts));
    return this.#parts.some(({ differences }) => differences.hasChangedOlder(older, since));
  }

  /** Paths are relative to their root. */
  filesChanged(from: Checkpoint, to: Checkpoint): readonly string[] {
    return this.#folders
      .flatMap((part) => part.withoutBusy(part.differences.between(from, to)))
      .flatMap(({ key, before, after }) => (isFile(before) || isFile(after) ? key : []));
  }

  /** The files of that checkpoint that are gone now. */
  async filesRemovedSince(checkpoint: Checkpoint): Promise<readonly string[]> {
    await this.#inTurn(() => this.#follow(this.#folders));
    return this.#folders
      .flatMap((part) => part.withoutBusy(part.differences.towards(checkpoint)))
      .flatMap(({ key, before, after }) => (!isFile(before) && isFile(after) ? key : []));
  }

  /** The last value of each sequence, by its service and name. AUTO_INCREMENT is left out. */
  sequences(): Promise<ReadonlyMap<string, number>> {
    return this.#inTurn(async () => {
      const values = new Map<string, number>();
      for (const store of this.#stores) {
        for (const [name, value] of (await store.sequences?.()) ?? []) values.set(`${store.name} ${name}`, value);
      }
      return values;
    });
  }

  /** Gives the function that puts the sequences back, after a rewind to the present rows. Tests count on their next id. */
  async saveSequences(): Promise<() => Promise<unknown>> {
    const saved = await this.#inTurn(() => Promise.all(this.#stores.map((store) => store.saveSequences?.())));
    return () => this.#inTurn(() => Promise.all(saved.map((restore) => restore?.())));
  }

  /** Right after a checkpoint: frees the memory of all earlier ones. */
  forgetEarlier(): void {
    for (const { differences } of this.#parts) differences.forgetEarlier();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#stores, this.#opened].map((one) => one.close()));
  }

  get #parts(): readonly Part[] {
    return [...this.#stores, ...this.#folders, ...this.#others];
  }

  async #follow(parts: readonly Part[], next?: (part: Part) => Promise<void>): Promise<void> {
    for (const part of parts) {
      await attempt(part.name, async () => {
        part.differences.follow(await part.changes(this.#isRecording));
        await next?.(part);
      });
    }
  }

  /** Two tasks must not share the transaction of one connection. */
  #inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => undefined);
    return result;
  }
}

async function attempt<Result>(name: string, task: () => Promise<Result>, left = ATTEMPTS): Promise<Result> {
  try {
    return await task();
  } catch (thrown) {
    if (thrown instanceof StoreTooLarge)
      throw cannotRewind(name, `it is too large to copy; keep less data in ${thrown.table}`);
    if (left === 1) throw cannotRewind(name, messageOf(thrown), thrown);
    return attempt(name, task, left - 1);
  }
}
