import type { StepOutcome, StepRun } from '@qflow/ports';
import type { EngineImage } from '@qflow/sandbox';

/** What a worker thread is started with. */
export interface WorkerStart {
  readonly image: EngineImage;
}

/** A row of steps, to be run one after the other. The thread may stop after any of them. */
export interface WorkerOrder {
  readonly runs: readonly StepRun[];
}

/** `ready` comes once, before any outcome. `goesOn`: the thread has begun the next step of its row. */
export type WorkerAnswer =
  | { readonly kind: 'ready' }
  | { readonly kind: 'outcome'; readonly outcome: StepOutcome; readonly goesOn: boolean };
