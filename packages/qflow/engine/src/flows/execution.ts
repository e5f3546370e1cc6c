import type { Digest, Json } from '@qflow/ports';

/** What nodes call an execution. */
export const executionIdPattern = /^[0-9a-f]{32}$/;

/** Where one run of a flow stands. Its canonical encoding is its checkpoint; its digest names it. A value. */
export interface Execution {
  readonly id: string;
  readonly flow: string;
  readonly version: string;
  /** Of the flow's definition. */
  readonly definition: Digest;
  readonly input: Json;
  /** What steps see as the time: that of the request which started it, in milliseconds since 1970. */
  readonly startedAtMs: number;
  readonly status: ExecutionStatus;
  /** Counts the checkpoints, so that no two of them are ever the same. */
  readonly leg: number;
  readonly stepsTaken: number;
  readonly cursors: readonly Cursor[];
  readonly nextCursor: number;
  /** The latest of each step, in the order in which the steps first ended. */
  readonly outputs: readonly StepOutput[];
  /** Of the last step of the main line; null until the execution has completed. */
  readonly output: Json;
  /** The last step that failed for good. */
  readonly failure: { readonly step: string; readonly reason: string } | null;
  readonly log: readonly LogLine[];
  /** Lines that went to keep the log bounded. */
  readonly linesDropped: number;
}

export const executionStatuses = ['running', 'paused', 'completed', 'failed', 'aborted'] as const;
export type ExecutionStatus = (typeof executionStatuses)[number];

/** A place in the flow. There is one, and one more for each branch under way. */
export interface Cursor {
  readonly id: number;
  readonly step: string;
  /** From 1. */
  readonly attempt: number;
  /**
   * `ready`: a step of code that may run. `retrying`: one that has failed and waits out its backoff. `waiting`: for an
   * event. `joining`: for branches.
   */
  readonly state: CursorState;
  /** The cursor that waits for this branch. */
  readonly parent: number | null;
  /** The first step of the branch that this cursor goes through; empty for the first cursor. */
  readonly branch: string;
  /** The last step that gave an output here; empty before the first. */
  readonly last: string;
  /** Branches that have ended, and the last step of each. */
  readonly joined: readonly { readonly branch: string; readonly last: string }[];
}

export const cursorStates = ['ready', 'retrying', 'waiting', 'joining'] as const;
export type CursorState = (typeof cursorStates)[number];

export interface StepOutput {
  readonly step: string;
  readonly output: Json;
}

export interface LogLine {
  readonly leg: number;
  /** Empty when the line is about the whole execution. */
  readonly step: string;
  readonly attempt: number;
  readonly event: string;
  readonly detail: string;
}

export const isOver = ({ status }: Pick<Execution, 'status'>): boolean => status !== 'running' && status !== 'paused';
