import type { RowChange } from '@qflow/protocols/readers';
import type { Differences } from './differences.ts';

/** One store or folder of a timeline. */
export interface Part {
  readonly name: string;
  readonly differences: Differences;
  /** The changes since the last call. */
  changes(isRecording: boolean): Promise<readonly RowChange[]>;
  restore(changes: readonly RowChange[], takenAtMs: number): Promise<void>;
}

export const cannotRewind = (name: string, why: string, cause?: unknown): Error =>
  new Error(`${name} cannot be rewound: ${why}`, { cause });
