import type { Crash, DiskActivity, DiskRules, FileLoss } from '@qflow/core';

/** The commands of the file server. It responds to them in order, over its IPC channel. */
export interface Commands {
  set(rules: DiskRules): void;
  activity(): DiskActivity;
  /** The node has started: its calls count from here. */
  ready(options: { readonly syncs: boolean }): void;
  freeze(): void;
  /** Freezes, and writes a crash state to a new directory. */
  crash(crash: Crash, directory: string): readonly FileLoss[];
}
