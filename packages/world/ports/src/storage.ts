/** The disk of one node. Every method is synchronous: when it returns, it is done. */
export interface Storage {
  /**
   * Opens a log, or creates an empty one. A torn last record (a write cut off by a crash) is cut away, and what is left is
   * durable, also where the life before had not synced it: so it may be told.
   * @throws StorageCorrupt when a record is damaged and sound ones follow it: no crash does that.
   */
  openLog(name: string): Log;

  /**
   * Puts a log that is not open out of the way, durably and under another name, where a person finds it: the next
   * `openLog` of its name finds none. Gives back where it is now.
   * @throws StorageFailed
   */
  setAside(name: string): string;

  /** Files of one folder, which comes into being with its first file. */
  openFolder(name: string): Folder;
}

/**
 * Files whose names prove their content, as digests do. The disk keeps no checksum of them: after a crash a file may hold
 * a part of what was written, and a damaged one is given back as it is.
 */
export interface Folder {
  /** In no order that means anything. @throws StorageFailed */
  names(): readonly string[];

  /** Null when there is no such file, or the disk can read it no more. @throws StorageFailed */
  read(name: string): Uint8Array | null;

  /**
   * Puts a file in the place of what had its name. It survives a crash after the next `sync`. A durable file that has this very
   * content stays durable, whatever becomes of the write.
   * @throws StorageFailed
   */
  write(name: string, content: Uint8Array): void;

  /** Returns once every written file is durable. @throws StorageFailed: then none of them may be relied on. */
  sync(): void;

  /**
   * As `sync`, where the machine can do it while the program goes on with something else: `done` is called in a later turn, with
   * what went wrong, or null. Covers what was written before the call.
   */
  syncMeanwhile?(done: (failure: StorageFailed | null) => void): void;

  /** Harmless when there is no such file. @throws StorageFailed */
  remove(name: string): void;
}

/** Records in the order of appending. */
export interface Log {
  /** False when the log did not exist before this opening: a first start, or a disk that was lost. */
  readonly existed: boolean;

  /** Every record that the log held when it was opened, oldest first; after a `replace`, those of the last one. */
  records(): Iterable<Uint8Array>;

  /** Adds a record. It survives a crash only after the next `sync`. @throws StorageFailed */
  append(record: Uint8Array): void;

  /** Returns once every appended record is durable. @throws StorageFailed: then none of them may be relied on. */
  sync(): void;

  /** Replaces all records by these, durably and at once: after a crash either all old ones or all new ones are there. */
  replace(records: Iterable<Uint8Array>): void;

  close(): void;
}

/** With `--against`, the disks of one build throw at the engine of another, which has its own copy of these classes. */
const isNamed = (thrown: unknown, name: string): boolean => thrown instanceof Error && thrown.name === name;

/** A damaged record with sound ones after it: what it held may have been promised to someone. */
export class StorageCorrupt extends Error {
  override readonly name = 'StorageCorrupt';
  readonly log: string;
  readonly offset: number;

  constructor(log: string, offset: number) {
    super(
      `Log "${log}" is damaged at byte ${offset}, with sound records after it. Wipe the data directory and let the node sync from its peers, or restore the whole cluster from a backup.`,
    );
    this.log = log;
    this.offset = offset;
  }

  static override [Symbol.hasInstance](thrown: unknown): thrown is StorageCorrupt {
    return isNamed(thrown, 'StorageCorrupt');
  }
}

/** The disk refused: full (ENOSPC), failing (EIO), or gone. `code` is the system's own word. */
export class StorageFailed extends Error {
  override readonly name = 'StorageFailed';
  readonly code: string;

  constructor(log: string, code: string) {
    super(`Log "${log}" could not be written: ${code}`);
    this.code = code;
  }

  static override [Symbol.hasInstance](thrown: unknown): thrown is StorageFailed {
    return isNamed(thrown, 'StorageFailed');
  }
}
