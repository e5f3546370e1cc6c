import type { History, NodeEvent } from '@qflow/checkers';
import type { Cluster, ClusterNode } from './cluster.ts';
import type { Means, MeansTable } from './harming.ts';
import type { Harm } from './harms/harm.ts';
import type { Hooks } from './hooks.ts';
import type { Mark } from './mark.ts';
import type { HistoryRecorder } from './recorder.ts';

/** Offered by an environment that calls `Extension.start`. */
export const EXTENSION_CONTROLS = 'extensions.controls';
/** Offered by an environment whose `ExtensionHost` has a `machine` that reaches all ports of the nodes. */
export const EXTENSION_HELPERS = 'extensions.helpers';

/** The parts that a target adds to every run against it. */
export interface Extension {
  /** Capabilities that `start` implements. One with `isOfMachine` needs the host's `machine`. */
  readonly capabilities?: readonly Harm[];
  /** Called once for each deployed cluster, before its nodes start. */
  start?(host: ExtensionHost): StartedExtension;
  readonly hooks?: Hooks;
  /** Coverage points, counted over the seeds of a simulation. */
  readonly marks?: readonly Mark[];
  /** Node events that show a recovery mechanism at work, each with its wording for reports. */
  readonly mechanisms?: Readonly<Record<string, string>>;
  /** Sentences that are appended to the reason of a failed check, such as what each node waited for. */
  diagnose?(
    check: { readonly name: string; readonly reason?: string | undefined; readonly evidence: readonly unknown[] },
    history: History,
  ): readonly string[];
}

/** The services of an environment to an extension. */
export interface ExtensionHost extends Required<Pick<Cluster, 'nodes' | 'clock' | 'client' | 'disks'>> {
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
  /** Tells nodes to inject a fault into themselves: through `harmFile`, or `InProcessNode.harmed`. */
  selfInjected(capability: string): Means;
  /** Absent in simulation. */
  readonly machine?: Machine;
}

export interface Machine {
  /** The node's ports on loopback; null while it is down. */
  portsOf(node: ClusterNode): { readonly peers: number; readonly api: number } | null;
  /** Starts one of `PreparedTarget.helpers`, and journals its end. `onLine` receives its standard output. */
  startHelper(name: string, onLine: (line: string) => void): Promise<Helper>;
}

/** A program that runs beside the nodes, at most until the cluster stops. */
export interface Helper {
  writeLine(line: string): void;
  readonly exited: Promise<unknown>;
  kill(): Promise<void>;
}

export interface StartedExtension {
  /** Becomes `Cluster.controls`. */
  readonly controls?: Readonly<Record<string, unknown>>;
  /** Injects, lists and removes the faults of each capability. Undo and the scan for leftovers use it. */
  readonly means?: MeansTable;
  onEvent?(event: Pick<NodeEvent, 'node' | 'event' | 'value' | 'time'>): void;
  /** False while a fault makes the node's own events unreliable. */
  isHonest?(node: string, atNs: number): boolean;
  /** The node's process has ended, so its ports may now belong to another program. */
  onExit?(node: string): void;
  close?(): Promise<void>;
}
