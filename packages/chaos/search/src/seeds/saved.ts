/** Where a failing run was kept, and how to have it again. */
export interface Saved {
  /** The command that replays it. */
  readonly replay: string;
  /** Relative to the run's directory. */
  readonly file?: string;
  readonly shrunk?: { readonly file: string; readonly lines: readonly string[] };
}
