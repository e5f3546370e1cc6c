import type { StepOutcome, StepRun } from '@qflow/ports';
import type { EngineImage } from '@qflow/sandbox';

/** What a worker thread is started with. */
export interface WorkerStart {
  readonly image: EngineImage;
  /** Of the `OutcomeBox` that gets the outcome of each step after which the thread goes on with its row. */
  readonly box: SharedArrayBuffer;
}

/** A row of steps, to be run one after the other. The thread may stop after any of them. */
export interface WorkerOrder {
  readonly runs: readonly StepRun[];
}

/** `ready` comes once, before any outcome. An `outcome` is that of the last step that the thread ran of its row. */
export type WorkerAnswer = { readonly kind: 'ready' } | { readonly kind: 'outcome'; readonly outcome: StepOutcome };
