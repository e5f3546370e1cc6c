import type { Json } from '@qflow/checkers';
import type { Random } from '@qflow/ports';
import type { Client, PlannedOperation } from './client.ts';
import type { BackupControl, CloneControl } from './clones.ts';
import type { CommandControl } from './commands.ts';
import type { DiskControl, HarmControl, LinkControl, ProcessControl } from './controls.ts';
import type { EgressControl, Sandbox, SandboxRequest } from './egress.ts';
import type { FirstStart } from './first-start.ts';
import type { Folders } from './folders.ts';
import type { ClusterNode } from './node.ts';
import type { ResidueFinding } from './residue.ts';
import type { Service } from './services.ts';
import type { Lifted, Undo } from './undo.ts';
import type { VolumeControl } from './volumes.ts';

export type { ClusterNode } from './node.ts';

/** What a node says of itself when asked, or that it did not answer. Fields that the target does not know are absent. */
export interface Observation {
  readonly node: ClusterNode;
  readonly answered: boolean;
  /** Whether its own health check says that it can serve. Absent: it has none, and `honest-health` is not judged. */
  readonly ready?: boolean;
  /** Why it counts as not answering or not ready: the status or the error of the request. */
  readonly cause?: string;
  /** Name of the node that leads, in this node's opinion. */
  readonly leader?: string;
  /** Length of what it has finalised. */
  readonly height?: number;
  /** A digest of each part of the replicated state, by the name of the part. Nodes have converged when all are equal. */
  readonly digests?: Readonly<Record<string, string>>;
  /** How much the system still does of what it was asked for, though the answers are given: background jobs, say. */
  readonly underWay?: number;
  /** Names of the peers that it has a live link to. */
  readonly connected?: readonly string[];
  readonly condition?: string;
  /** The time in the `Date` header of its response. */
  readonly dateMs?: number;
  /** The time by which it goes: its calendar, and how long it has run. */
  readonly clock?: { readonly calendarMs: number; readonly monotonicMs: number };
}

/** Time as the run sees it: real in processes, virtual in simulation. The orchestrator knows no other. */
export interface RunClock {
  /** Nanoseconds, monotonic, the `time` of the history. */
  nowNs(): number;
  /** Resolves after `delayMs`; rejects with the signal's reason when aborted first. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
  /** Stops virtual time until this real work is done. Absent where time is real. */
  holdDuring?(work: Promise<void>): Promise<void>;
}

/**
 * A running cluster. The optional members are controls: what an environment can do to it.
 * A control writes its fault event into the history itself (phase `invoked`): the record is of fault events, not of claims.
 */
export interface Cluster {
  readonly nodes: readonly ClusterNode[];
  /** How many faulty nodes the system promises to survive. */
  readonly tolerance: number;
  /** The services of its target, each with a tolerance of its own. */
  readonly services?: readonly Service[] | undefined;
  /**
   * The names of the nodes that faults have made Byzantine. They get no clients, and their events are not marked honest.
   * Present where the target tolerates such nodes.
   */
  readonly byzantine?: Set<string> | undefined;
  readonly clock: RunClock;
  readonly random: Random;
  /** Longest restart of any node, derived from the first start. Absent: the target's `startsWithinMs`. */
  readonly restartsWithinMs?: number;

  /** Added by the run, in every environment. */
  readonly commands?: CommandControl;
  readonly processes?: ProcessControl;
  readonly disks?: DiskControl;
  readonly volumes?: VolumeControl;
  readonly harms?: HarmControl;
  readonly links?: LinkControl;
  readonly clones?: CloneControl;
  readonly backups?: BackupControl;
  readonly firstStart?: FirstStart | undefined;
  readonly egress?: EgressControl | undefined;
  /** Adds text to the error log of a node that has no process of its own. */
  appendError?(node: ClusterNode, text: string): void;
  /** Opens it at the first call. From then on, each node with an `egress` starts in it too. `why` is a clause on what this machine lacks. */
  openSandbox?(request: SandboxRequest): Promise<Sandbox | { readonly why: string }>;
  /** Controls that the target's extension adds, by name. */
  readonly controls?: Readonly<Record<string, unknown>>;

  /** A client that asks `node` first. Each has a name of its own, so that its requests are its own. */
  client(node: ClusterNode): Client;

  /** The volumes that the run has created for these nodes, where `locate` gives no folder. */
  openFolders?(nodes: readonly ClusterNode[]): Promise<Folders>;

  /**
   * Whether the node's container has both ends of the TCP connection from this port, and so does not forward it. Present where the run
   * has made the containers and all their writable mounts.
   */
  hasBothEnds?(node: ClusterNode, clientPort: number): Promise<boolean>;

  /** Where a program on this machine finds the node, for the placeholders of commands. */
  locate?(node: ClusterNode): { readonly url: string | null; readonly dataDirectory?: string };

  /** The node's recent output, oldest line first, over all its restarts. Lines before `sinceNs` may be left out. Called before `stop`. */
  logs?(node: ClusterNode, sinceNs?: number): Promise<readonly LogLine[]>;

  /** Brings the history and the log files up to date, as `stop` does, for a cluster that goes on. Absent where they never lag. */
  flush?(): Promise<void>;

  /** Asks every node for its state, in parallel; a node that does not answer within `withinMs` has `answered: false`. */
  observe(withinMs: number): Promise<readonly Observation[]>;

  /**
   * Undoes one thing. Idempotent, keyed on what `undo` captured; resolves once it is verified. Throws what prevents it.
   * Calls `lifted` where the harm is gone earlier: a node that is started again runs before it is ready.
   */
  undo(undo: Undo, lifted?: Lifted): Promise<void>;

  /** What of this run's harm is still there: stopped processes, armed stops, proxies with rules. Empty when clean. */
  residue(): Promise<readonly ResidueFinding[]>;

  /** Why nobody would undo the harm if this framework were lost now, or null; absent where nothing outlives it. */
  uncared?(): string | null;

  /** Aborts when the environment can no longer measure or hold its faults. The experiment then ends as inconclusive. */
  readonly lost?: AbortSignal;

  /** What each node that runs holds right now, by its name. Absent where nobody can tell. */
  holdings?(): Promise<ReadonlyMap<string, Holdings>>;

  /**
   * Tells of each new result that one of these reads would have at a node, until the returned function is called. The nodes notice
   * nothing of it. Absent where nobody can look so.
   */
  watch?(
    reads: readonly PlannedOperation[],
    seen: (node: ClusterNode, read: PlannedOperation, result: Json) => void,
  ): () => void;

  /** Does what `limits.renewals` of its world says, as the last thing of a run. Absent where nothing does. */
  renew?(): Promise<void>;

  /** Figures of the host or world, for starvation checks and the report. */
  host(): Promise<HostReading>;

  /** Digest over everything that happened, where the same seed gives the same; absent where runs do not replay. */
  fingerprint?(): string;

  /** Ends every process, closes every socket, collects the last node events into the history. Idempotent. */
  stop(): Promise<void>;
}

/** A line of standard output or standard error. */
export interface LogLine {
  /** When it was written, on the cluster's clock. */
  readonly timeNs: number;
  readonly text: string;
  /** Absent where the environment cannot tell the two streams apart. */
  readonly isStderr?: boolean;
}

/** What a node holds of each resource: `descriptors`, `threads`, `residentMegabytes`, `peakMegabytes`, `timers`, as far as they are known. */
export type Holdings = Readonly<Record<string, number>>;

export interface HostReading {
  readonly cores: number;
  readonly kernel: string;
  /** One-minute load average; 0 in simulation. */
  readonly load: number;
  /** Longest time that the independent scheduling probe was kept waiting since the last reading, in milliseconds. */
  readonly starvedMs: number;
  /** Cores that programs other than the run's own kept busy lately; absent where nobody can tell. */
  readonly othersBusyCores?: number;
  /** Share of the last seconds in which the nodes were ready to run and had no core; absent in simulation. */
  readonly waitingShare?: number;
  /** Memory that programs may still take, and disk below the run's directory; absent where nothing of a host is taken. */
  readonly freeMemoryBytes?: number;
  readonly freeDiskBytes?: number;
}
