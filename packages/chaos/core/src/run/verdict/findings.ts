import type { History } from '@qflow/checkers';
import type { ResidueFinding } from '../../cluster/residue.ts';
import type { NodeDidNotStart } from '../../cluster/starting.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import type { FaultRecord, Liveness } from '../../result/result.ts';
import type { UnexpectedExit } from '../injection/supervisor.ts';
import type { Failover, FalseHealth, RecoveryOutcome } from '../stage.ts';
import type { Accepted } from './accepted.ts';

/** All that a run has observed, for its judgement. */
export interface Findings {
  readonly experiment: Pick<
    Experiment,
    | 'checks'
    | 'terms'
    | 'configuration'
    | 'isSwarm'
    | 'allowsExits'
    | 'isOfApplication'
    | 'safetyOnly'
    | 'inapplicable'
    | 'cases'
  >;
  readonly history: History;
  readonly accepted?: Accepted;
  readonly isControlRun: boolean;
  /** Those that were to be injected; what `failureRate` left out is not among them. */
  readonly faults: readonly FaultRecord[];
  /** Null when the run did not get that far. */
  readonly recovery: RecoveryOutcome | null;
  /** Null when the run did not get that far. */
  readonly liveness: Liveness | null;
  readonly falseHealth?: FalseHealth | undefined;
  readonly failovers?: readonly Failover[];
  readonly exits?: readonly UnexpectedExit[];
  readonly failedRestart?: NodeDidNotStart | undefined;
  readonly residue: readonly ResidueFinding[];
  /** Why the environment lost its hold on the cluster, if it did. */
  readonly lost?: unknown;
  /** In what way the host was starved, or null when it was not. */
  readonly starvation: string | null;
  /** What cut the run short; undefined when nothing did. */
  readonly cut: unknown;
}

/** One that the seed has drawn, and not the one that the experiment was written for. */
export const isDrawnWorld = ({ configuration }: Findings['experiment']): boolean => configuration?.isTimed === false;
