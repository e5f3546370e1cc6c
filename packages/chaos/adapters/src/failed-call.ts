import type { StoreProtocol } from './contract.ts';

export interface StoreError {
  readonly protocol: StoreProtocol;
  /** The SQLSTATE of PostgreSQL, the number of MySQL or MongoDB, or the first word of Redis. */
  readonly code: string;
}

export interface SourceFrame {
  readonly function?: string | undefined;
  readonly file: string;
  readonly line: number;
}

/** One line of `stacksFile`. It holds no value, statement or message. */
export interface FailedCall extends StoreError {
  readonly isInTests: boolean;
  /** The innermost first, with those of libraries and without those of the adapter. */
  readonly frames: readonly SourceFrame[];
}
