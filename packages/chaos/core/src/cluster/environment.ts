import type { Cluster } from './cluster.ts';
import type { Conditions } from './conditions.ts';
import type { SandboxRequest } from './egress.ts';
import type { Capability } from './harms/table.ts';
import type { HistoryRecorder } from './recorder.ts';
import type { Target } from './target.ts';

/** `simulation`, `processes`, `namespaces`, or the name that a plugin gives. */
export type EnvironmentName = string;

/** What a machine has left, of what a run may take. */
export interface Spare {
  readonly cores: number;
  readonly diskBytes: number;
  /** Absent where nobody can tell. */
  readonly memoryBytes?: number;
}

/** A place to run clusters in. */
export interface Environment {
  readonly name: EnvironmentName;
  readonly offers: readonly Capability[];
  /** Its links are proxies: what is done to them is done to nodes alone that dial each other where `linkAddress` says. */
  readonly hasProxies?: true;
  /** Its clusters take their nodes and services from `Target.services`. Absent: such a target is not runnable here. */
  readonly hostsServices?: true;
  /** What it offers on other machines and not on this one, each with the reason. */
  readonly lacks?: Readonly<Partial<Record<Capability, string>>>;
  /**
   * What is done, for a plan, where the table of harm does not say it for every machine. Absent where nothing is done that a
   * person could type.
   */
  readonly commands?: Readonly<Partial<Record<Capability, string>>>;

  /** Lines for a plan about this target, such as how a running service would be restarted. Changes nothing. */
  notes?(target: Target): readonly string[];

  /** Why this machine cannot run it, or null. Probes; starts nothing. */
  unfit(target: Target): Promise<string | null>;

  /** What this machine has to spare. Absent where nothing of a machine is taken. */
  spare?(): Promise<Spare>;

  /** Runs all phases of one experiment, where the nodes' code shares their thread. @throws NeverEnds once it has stopped that code */
  guard?(phases: () => Promise<void>): Promise<void>;

  /** Starts a cluster that is ready: every node has answered. Leaves nothing behind when it throws. */
  deploy(request: DeployRequest): Promise<Cluster>;
}

export interface OfWorker {
  /** Absent where the machine has no sandbox. */
  readonly sandbox?: SandboxRequest | undefined;
}

export interface DeployRequest {
  readonly target: Target;
  readonly size: number;
  readonly seed: number;
  /** What the world is to be like; environments on a real machine have the world that there is. */
  readonly conditions?: Conditions;
  /** How long the run means to do harm. */
  readonly harmMs?: number;
  /** The names of the nodes whose data directory has to be on a disk that injects faults. */
  readonly fuseDisks?: readonly string[];
  /** The capabilities that the experiment uses, for an environment that prepares them in advance. */
  readonly needs?: readonly Capability[];
  /** The experiment holds or fails single calls, so the cluster's links need a `tap`. */
  readonly tapsCalls?: boolean;
  /** The deployment serves a further worker of an experiment, so even its start reaches nothing outside. */
  readonly ofWorker?: OfWorker | undefined;
  /** Replaces the secrets in whole lines of a log, before they are written. */
  maskLog?(lines: string): string;
  /** The data of its nodes is deleted when it ends, also by its watchdog. */
  readonly dropsData?: boolean;
  /** Unique to the run; part of the name of everything that is made, so that residue has an owner. */
  readonly runId: string;
  /** A directory of this deployment's own, for node data and logs. Absent in simulation. */
  readonly directory?: string;
  /** The file that the undos of faults are written to, for whoever undoes them when the framework cannot. */
  readonly undoJournal?: string;
  readonly history: HistoryRecorder;
  /** Is told the services that start now, or `before`. */
  onStart?(names: readonly string[]): void;
  /** Ends the attempt early: the user has interrupted the run. */
  readonly signal?: AbortSignal;
}
