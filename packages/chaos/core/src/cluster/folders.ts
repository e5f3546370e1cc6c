/** A file, link or folder, as a text that differs where they differ. A missing side means that there is none. */
export interface EntryChange {
  /** Relative to the root. */
  readonly path: string;
  readonly before?: string | undefined;
  readonly after?: string | undefined;
}

/** A folder of the run's own, whose earlier states can be written back. */
export interface FolderControl {
  readonly name: string;
  /**
   * The changes since the last scan, and the paths that scans leave out because a process writes there.
   * @param keeps the new contents are kept for `restore`
   * @param looksForWriters the open files are listed anew, which takes longer
   */
  scan(
    keeps: boolean,
    looksForWriters: boolean,
  ): Promise<{ readonly changes: readonly EntryChange[]; readonly busy: readonly string[] }>;
  restore(changes: readonly EntryChange[]): Promise<void>;
}

export interface Folders {
  readonly folders: readonly FolderControl[];
  readonly leftOut: readonly { readonly what: string; readonly why: string }[];
  close(): Promise<void>;
}
