import type { ChaosTestResults, ExperimentResult, StarvedAttempt } from './result.ts';

/** Progress of a run as it happens; times are milliseconds. */
export type Progress =
  | { readonly kind: 'experiment-started'; readonly id: string; readonly position: number; readonly of: number }
  | { readonly kind: 'phase'; readonly id: string; readonly phase: string; readonly leftMs: number | null }
  | {
      readonly kind: 'fault';
      readonly id: string;
      readonly description: string;
      readonly stage: 'injected' | 'proved' | 'unproved' | 'healed';
    }
  | {
      readonly kind: 'case';
      readonly id: string;
      readonly name: string;
      readonly position: number;
      readonly of: number;
      /** `position` counts these in place of cases. */
      readonly unit?: 'endpoint';
      /** The time that the remaining paths will probably take. `position` then counts those that are done. */
      readonly leftMs?: number;
      /** A line to show at once. The position stays as it was. */
      readonly note?: string;
      /** The summary will tell the same as `note`. */
      readonly isDetail?: true;
    }
  /** The experiment did not pass on a used deployment or a starved host, and runs again on a fresh deployment. */
  | {
      readonly kind: 'repeat';
      readonly id: string;
      readonly verdict: string;
      readonly reason: string;
      /** The conditions of the next attempt, if the host was starved. */
      readonly next?: Pick<StarvedAttempt, 'environment' | 'ratePerSecond'>;
    }
  /** The run is cut short, and heals from here on. */
  | { readonly kind: 'cut'; readonly id: string; readonly reason: string }
  /** What was done is taken back, so many milliseconds after the cut. */
  | { readonly kind: 'harm-removed'; readonly id: string; readonly harmRemovedMs: number; readonly readyMs: number }
  /** An alert was sent, or could not be. */
  | {
      readonly kind: 'alert';
      readonly id: string;
      readonly event: string;
      readonly channel: string;
      readonly failed: string | null;
    }
  | {
      readonly kind: 'load';
      readonly id: string;
      readonly operationsPerSecond: number;
      readonly failing: number;
      readonly leftMs: number | null;
    };

/** Tells people or machines about a run. Each format is a pure function of the typed result; `onProgress` may write as it goes. */
export interface Reporter {
  readonly name: string;
  onProgress?(progress: Progress): void;
  onExperimentEnd?(result: ExperimentResult): void;
  onRunEnd?(result: ChaosTestResults): Promise<void> | void;
}
