import type {
  ClusterNode,
  CommandSpecification,
  Holdings,
  Listening,
  Means,
  ProcessIdentity,
  ProcessState,
  ResidueFinding,
  Undo,
} from '@qflow/core';
import type { ProcessExit, ProcessSignal, StopSignal } from '@qflow/host';
import type { SlowedProcess } from '../turns.ts';
import type { Output } from './logs.ts';

/** Runs the nodes of one deployment. Readiness, restarts and the history are the deployment's job. */
export interface Runtime {
  /** Resolves once the instance exists, ready or not. */
  start(request: StartRequest): Promise<StartedInstance>;
  /** Runs and verifies an undo that names one of its instances, such as a resume. False when there was nothing to do. */
  undo(undo: Undo): Promise<boolean>;
  /** Absent where it can neither limit nor measure resources. */
  resources?(nodes: readonly ServingNode[]): Resources;
  /** Kills everything that carries the deployment's mark, and verifies it. Idempotent. */
  killAll(): Promise<void>;
  /** Everything that still carries the deployment's mark. */
  leftovers(): Promise<readonly ResidueFinding[]>;
}

export type OpenRuntime = (deployment: { readonly mark: string; readonly size: number }) => Runtime;

export interface ServingNode {
  readonly node: ClusterNode;
  identity(): ProcessIdentity;
  state(): ProcessState;
  endpoint(): string | null;
  link(): Listening['link'] | undefined;
}

export interface Resources {
  /** Injects and removes limits, by the name of the capability. */
  readonly means: Readonly<Record<string, Means>>;
  /** The present usage of each running node, by its name. */
  usage(): Promise<ReadonlyMap<string, Holdings>>;
  onExit(node: string): void;
  close(): Promise<unknown>;
}

export interface StartRequest {
  readonly node: ClusterNode;
  readonly command: Pick<CommandSpecification, 'executable' | 'arguments' | 'environment' | 'directory' | 'egress'>;
  readonly output: Output;
  /** It ends with its first process, and leaves no daemon. */
  readonly isJob?: boolean;
  /** Receives standard output as it comes. */
  onOutput(text: string): void;
}

export interface StopRequest {
  readonly signal: StopSignal;
  /** The port of its server. */
  readonly port: number | undefined;
  readonly graceMs: number;
}

/** One incarnation of a node, with every process that it starts. */
export interface Instance {
  /** Opaque to the deployment. No pid is ever signalled unless `bootId` is this machine's. */
  readonly identity: ProcessIdentity;
  state(): ProcessState;
  /** Resolves once the signal is sent to all of its processes; with false when the instance is gone. */
  signal(name: ProcessSignal): Promise<boolean>;
  /** Signals its main process at once. Kills the rest once that has ended, or after the grace period. */
  stop?(request: StopRequest): Promise<void>;
  /** Whether all of its processes wait for input or a timer right now. */
  isIdle?(): boolean;
  /** Resolves once all of its processes are in this state. Rejects when they are stuck. */
  until(state: ProcessState): Promise<void>;
  /** Whether `signal` or `killAll` has told it to end. Any other exit is its own. */
  isEndRequested(): boolean;
  /** After its end: resolves once a successor cannot take it for alive any more. */
  released(): Promise<void>;
  /** Stops and resumes it in quick turns, to slow it down. */
  turns(): SlowedProcess;
}

export interface StartedInstance extends Instance {
  /** Ends it without the framework: for the journal. */
  readonly undo: Undo;
  /** Further undos, each given once, for new processes that `undo` would miss. To be polled while the node starts. */
  strays(): readonly Undo[];
  /** Resolves once its last process has ended and its logs are complete. Never rejects. */
  readonly exited: Promise<ProcessExit>;
}
