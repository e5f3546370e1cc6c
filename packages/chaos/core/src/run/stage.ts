import type { Cluster, ClusterNode, LogLine } from '../cluster/cluster.ts';
import type { RunHealing } from '../cluster/healing.ts';
import type { PhaseHooks } from '../cluster/hooks.ts';
import type { ResidueFinding } from '../cluster/residue.ts';
import type { Target } from '../cluster/target.ts';
import type { Experiment } from '../experiment/experiment.ts';
import type { Schedule } from '../experiment/schedule.ts';
import type { Probe } from '../experiment/stop-condition.ts';
import type { RecordedHistory } from '../history/record.ts';
import type { Interval } from '../metrics/measured.ts';
import type { Progress } from '../result/reporter.ts';
import type { Liveness } from '../result/result.ts';
import type { HostWatch } from '../safety/host-watch.ts';
import type { SafetyRules } from '../safety/rules.ts';
import type { SignalWatch } from '../safety/signal-watch.ts';
import type { ChaosTestConfig } from '../settings/settings.ts';
import type { Load } from '../workloads/driver.ts';
import type { LogicalProcesses } from '../workloads/logical-processes.ts';
import type { FailureInjector } from './injection/injector.ts';
import type { Supervisor } from './injection/supervisor.ts';
import type { Request } from './phases/requests.ts';

/** The parts of an experiment: what each phase finds when it begins. */
export const phaseNames = [
  'deploy',
  'steady-state',
  'baseline',
  'invariant',
  'ramp',
  'harm',
  'heal',
  'recovery',
  'final-reads',
  'judgement',
] as const;
export type PhaseName = (typeof phaseNames)[number];

/** Everything that the phases of one experiment share. */
export interface Stage {
  readonly experiment: Experiment;
  readonly settings: ChaosTestConfig;
  readonly rules: SafetyRules;
  readonly probes: Readonly<Record<string, Probe>>;
  readonly schedule: Schedule;
  readonly target: Target;
  readonly cluster: Cluster;
  readonly history: RecordedHistory;
  readonly healing: RunHealing;
  readonly injector: FailureInjector;
  readonly supervisor: Supervisor;
  /** Longest start of a node. */
  readonly startsWithinMs: number;
  readonly processes: LogicalProcesses;
  readonly host: HostWatch;
  /** Cuts the run short; its reason says why. */
  readonly cut: AbortController;
  /** When it was cut short, on the run's clock in nanoseconds; null while it is not. */
  cutAtNs: number | null;
  /** How long it took from there to take the harm back; null when it was not cut short, or it is not taken back. */
  abort: AbortLatency | null;
  /** The injections under way, once harm has begun: settled when every fault has ended. */
  injecting: Promise<void>;
  load: Load | null;
  /** In production, from the ramp on. */
  signals?: SignalWatch;
  /** Whether any node said who leads when all was well. */
  hasLeaders: boolean;
  /** Index of the node that stands in for an unknown leader in this round. */
  presumedLeader?: number;
  /** Share of due operations that were served before any harm. */
  baselineShare: number | null;
  /** Nodes at which recovery probes reads, since the workload has none. */
  readable: readonly ClusterNode[];
  readonly failovers: Failover[];
  /** The time from each removal of a fault to the recovery, by the time of that removal. Milliseconds since the run's start. */
  readonly recoveries: Map<number, Interval>;
  /** The times without a fault in which a node served nothing, by the start of the watch that saw each. */
  readonly nodeOutages: Map<number, Interval>;
  /** When the run last resumed the load, or restarted a node that had exited. No recovery can be seen before that. */
  restoredAtMs: number | null;
  /** All requests of the history so far, in their order. */
  requests(): readonly Request[];
  /** The reads at the `readable` nodes, which are kept out of the history. */
  readonly readProbes: Request[];
  /** Requests that asked whether a node was back. They have to end before the final reads. */
  readonly openProbes: Promise<unknown>[];
  recovery: RecoveryOutcome | null;
  /** The name of the operation that the system did not serve again after a fault. */
  unservedOperation?: string | undefined;
  liveness: Liveness | null;
  /** Writes were still coming right after their deadline. */
  hasBacklog?: true;
  falseHealth?: FalseHealth | undefined;
  /** The output of an application's nodes, read before they are ended. */
  logs?: ReadonlyMap<string, readonly LogLine[]>;
  /** The ends of the further deployments of its cases, by their names. */
  readonly others: Map<string, { readonly logs: Stage['logs']; readonly residue: readonly ResidueFinding[] }>;
  phase: {
    readonly name: PhaseName;
    /** Its planned length, or 0. */
    readonly lastsMs: number;
    /** Milliseconds since the run's start. */
    readonly startedAtMs: number;
    /** Its start or its last fault event, on the run's clock. */
    progressedAtMs: number;
  };
  /** When the phase in progress ends at the latest, on the run's clock in milliseconds; null when nobody knows. */
  phaseEndsAtMs: number | null;
  onProgress(progress: Progress): void;
  /** Calls the target's hook of this name. */
  hook?(name: keyof PhaseHooks, signal?: AbortSignal): Promise<void> | undefined;
  /** The run is over: nobody who sleeps by its clock wakes any more. */
  end(): void;
  /** Begins a phase; `lastsMs` is how long it takes at most, where that is known. */
  enter(phase: PhaseName, lastsMs: number | null): void;
}

/** `tookMs`: the longest recovery of the run. */
export type RecoveryOutcome =
  (Pick<MissedRecovery, 'reachedAfterMs'> & { readonly isRecovered: true; readonly tookMs: number }) | MissedRecovery;

export interface MissedRecovery {
  readonly isRecovered: false;
  readonly missing: string;
  readonly withinMs: number;
  /** Milliseconds from the last removal to each step of the recovery that was reached. */
  readonly reachedAfterMs: Readonly<Record<string, number>>;
  /** The time after which the system did recover, where that was seen. */
  readonly tookMs?: number;
  /** The system had recovered, and stopped serving so long after the last removal. */
  readonly stoppedAfterMs?: number;
  /** Nothing was served in the recovery phase. */
  readonly isStandstill?: true;
  /** What was still missing after a time in which every system comes to rest, wherever it runs. */
  readonly forGood?: string;
  /** The system refused requests and was not merely late, so a starved host is no excuse. */
  readonly isRefusal?: true;
  /** The system served, and was only late with writes that it had queued. */
  readonly isBacklog?: true;
  /** A change to the description that the responses suggest. */
  readonly hint?: string;
}

/** A time in which all nodes reported ready and no request was served. */
export interface FalseHealth {
  readonly forMs: number;
  readonly requests: number;
  /** The last error of each node. */
  readonly errors: Readonly<Record<string, string>>;
}

/** One wait for other nodes to take over from the victims of a fault. */
export interface Failover {
  readonly fault: string;
  readonly nodes: readonly string[];
  readonly waitedMs: number;
  /** Null if they did. `leader`: writes were acknowledged, but by no new leader. `service`: none was. */
  readonly missing: 'leader' | 'service' | null;
}

/** From the cut, in milliseconds. */
export interface AbortLatency {
  /** Until no harm is in force: what was stopped goes on, rules are gone, what was killed runs again. */
  readonly harmRemovedMs: number;
  /** Until what was restarted is ready too, and all of it verified. */
  readonly readyMs: number;
}

/** Nothing was wrong: the last phase is over. Ends what is still under way. */
export class ExperimentOver extends Error {
  override readonly name = 'ExperimentOver';

  constructor() {
    super('the experiment is over');
  }
}

/** The system was not well before any harm: nothing that follows would say anything about the harm. */
export class NotSteady extends Error {
  override readonly name = 'NotSteady';
}

/** A node was stopped in an orderly way, and refused to start again. */
export class NotStartedAgain extends Error {
  override readonly name = 'NotStartedAgain';
}
