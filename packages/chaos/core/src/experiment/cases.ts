import type { NodeEvent } from '@qflow/checkers';
import type { KnownCoverage } from '../baseline/coverage.ts';
import type { Gated } from '../baseline/matching.ts';
import type { EarlierRun } from '../baseline/tested-path.ts';
import type { OfWorker } from '../cluster/environment.ts';
import type { Capability } from '../cluster/harms/table.ts';
import type { Healing } from '../cluster/healing.ts';
import type { WorkloadRun } from '../workloads/workload-run.ts';

/** The capabilities behind `LinkControl.tap` and `Cluster.firstStart`. */
export const CALL_TAP = 'calls.tap';
export const FIRST_START = 'calls.first-start';

/** Takes the place of load and timeline: the experiment sends single requests, and derives its cases from their calls. */
export interface Cases {
  /** For a plan, such as `hold spend after each call`. */
  readonly description: string;
  readonly needs: readonly Capability[];
  /** The most nodes that it stops at once. */
  readonly victims: number;
  /** It records traffic, and rewinds the stores. So it needs an unused deployment, and leaves none for others. */
  readonly rewinds?: true;
  /** Whether it may leave cases out without planning them. Absent: the planned cases tell. */
  readonly isPartial?: boolean;
  /** It tests only as many endpoints as its time allows. */
  readonly isBounded?: boolean;
  /** Absent: one case for each set of equivalent ones. */
  readonly selection?: CaseSelection | undefined;
  /** Records the events that `casesIn` and the experiment's checks read. An error makes the experiment inconclusive. */
  run(run: CaseRun): Promise<void>;
}

/** `only`: the id or the name of a case. `none`: a control run. */
export type CaseSelection = 'all' | 'quick' | 'none' | { readonly only: string };

export interface CaseRun extends WorkloadRun {
  readonly selection: CaseSelection | undefined;
  /** The time that `--for` or `--quick` leaves for its cases. */
  readonly withinMs?: number | undefined;
  /** With `--for`: the kept runs of this experiment, the oldest first. */
  readonly earlier?: readonly EarlierRun[] | undefined;
  /** The same object for all experiments of one run. */
  readonly shared?: object;
  readonly healing: Pick<Healing, 'scope'>;
  /** The exits so far that no fault has caused. */
  exits(): readonly { readonly event: NodeEvent; readonly how: string }[];
  readonly supervisor?: {
    /** For cases that only warn: a node that fails to restart meanwhile stays down, and decides no verdict. */
    excusingRestarts(work: () => Promise<void>): Promise<void>;
    excusedRestart(): Error | undefined;
  };
  /** Whether the user accepts the finding with this id. */
  accepts?(finding: string): boolean;
  /** The same by its damage. */
  statusOf?(finding: Gated): 'new' | 'warning' | 'accepted';
  readonly baseline?: KnownCoverage | undefined;
  /** Shows a line to the user at once. A brief console leaves out a `detail`, since its summary tells the same. */
  tell?(text: string, weight?: 'detail'): void;
  /** Work that goes past `apply` calls this, or the phase counts as stuck. */
  heartbeat?(): void;
  /** @param leftMs the time that the paths from `position` on will probably take */
  onCase(name: string, position: number, of: number, leftMs?: number): void;
  /**
   * Deploys the system once more, for as long as the work takes. The work gets that cluster, and writes into this run's history.
   * Absent where nothing keeps the files of a deployment.
   */
  deployAnother?(name: string, work: (run: CaseRun) => Promise<void>, ofWorker?: OfWorker): Promise<void>;
  /** The name that `deployAnother` has got for this cluster. */
  readonly deployment?: string;
}
