/** Where a failing run was kept, and how to have it again. */
export interface Saved {
  /** The command that replays it. */
  readonly replay: string;
  /** Relative to the run's directory. */
  readonly file?: string;
  /** Those of `qflow-chaos replay`. With them, `merge` makes the commands for its own directory. */
  readonly flags?: string;
  /** `replay` names the journal. Otherwise it names the seed. */
  readonly replaysFile?: boolean;
  /** The last line is that of `replayLine`. */
  readonly shrunk?: { readonly file: string; readonly lines: readonly string[]; readonly comparison: string };
}

/** @param comparison tells how a replay of the shrunk run has ended */
export const replayLine = (replay: string, comparison: string): string => `replay: ${replay} (${comparison})`;
