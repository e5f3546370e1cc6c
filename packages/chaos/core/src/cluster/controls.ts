import type { Json } from '@qflow/checkers';
import type { CallTap } from './call-tap.ts';
import type { CallControl } from './calls.ts';
import type { Harm, LastingHarm } from './harms/harm.ts';
import type { LinkRule } from './link-rule.ts';
import type { ClusterNode } from './node.ts';
import type { ProcessIdentity } from './process-identity.ts';
import type { Lift } from './undo.ts';

// A control writes each of its fault events into the history, phase `invoked`: `f` is the name of the capability that it uses
// (`processes.kill`, `processes.restart` for `start`, `disks.wipe`, `trace.arm`, …), `value` is `{node, …}`. Links write
// `links.cut`, `links.delay`, … with `{rule, links, …}`, and `links.remove` with `{rule}`.

export type { ProcessIdentity };

/** As the kernel (or the simulated world) sees it, never as the node says. */
export type ProcessState = 'running' | 'paused' | 'gone';

export interface ProcessControl {
  identityOf(node: ClusterNode): ProcessIdentity;
  state(node: ClusterNode): Promise<ProcessState>;

  /** SIGKILL. Resolves when the process is gone. */
  kill(node: ClusterNode): Promise<void>;

  /** SIGTERM. Resolves when the process is gone, with its exit code and how long it took. */
  terminate(node: ClusterNode): Promise<{ readonly exitCode: number | null; readonly tookMs: number }>;

  /** SIGSTOP: sockets stay open. Resolves when the kernel says stopped. */
  pause(node: ClusterNode): Promise<void>;
  resume(node: ClusterNode): Promise<void>;

  /**
   * Starts the node again over the disk that it left. Resolves when it listens; throws when it refuses to start.
   * @param options `mayGoOn`: the start does not time out while this holds
   */
  start(node: ClusterNode, options?: { mayGoOn?(): boolean }): Promise<void>;

  /**
   * Present where an orchestrator restarts nodes without waiting for `start`, so that their silence cannot verify a fault.
   * Resolves with its record of the end that `kill` or `terminate` has caused. Throws when it has none.
   */
  readonly exitOf?: ((node: ClusterNode) => Promise<Json>) | undefined;
}

/** One sync of a node's log with its wait, on the run's clock. */
export interface Sync {
  readonly beganNs: number;
  readonly endedNs: number;
}

/**
 * The disks of nodes. What damages one wants its node not to be running. Where a `log` is asked for, it says which of a node's logs, from 0
 * for the first by name to 1 for the last. Absent: the one that its target names.
 */
export interface DiskControl {
  wipe(node: ClusterNode): Promise<void>;
  /** Leaves half a record at the end of the node's log, as a crash in the middle of a write does. */
  tear(node: ClusterNode, log?: number): Promise<void>;
  /** Flips one bit in the middle of the node's log, with sound records after it. */
  flip(node: ClusterNode, log?: number): Promise<void>;
  /** Whether the node's log holds the records that this damage needs. The node may be running. */
  hasRecordsFor?(node: ClusterNode, damage: 'tear' | 'flip', log?: number): Promise<boolean>;
  /** How many bytes the node's disk holds, as the file system says: the proof of what the others did. */
  usedBytes(node: ClusterNode): Promise<number>;
  /** The latest syncs that are over, as written down beside the logs: read without asking the node. */
  syncs(node: ClusterNode): Promise<readonly Sync[]>;
  /** Stands for what the node's log holds, as read from the disk. */
  logDigest(node: ClusterNode, log?: number): Promise<string>;
  readonly files?: FileControl;
}

/** The files in one folder of a node's data directory. */
export interface FileControl {
  /** A digest of each file, by name. Empty when the folder does not exist. */
  digests(node: ClusterNode, folder: string): Promise<Readonly<Record<string, string>>>;
  /** The node must be down. The caller records the fault event. */
  damage(node: ClusterNode, folder: string, damage: FileDamage): Promise<void>;
}

/** What is to become of files, by name. */
export interface FileDamage {
  readonly removed: readonly string[];
  /** Each pair gets the content of each other: both are whole files still, under the wrong names. */
  readonly swapped: readonly (readonly [string, string])[];
}

/** Harm that lasts: put on nodes here, and lifted by its undo. */
export interface HarmControl {
  /**
   * From now on the node is harmed so, until that is lifted or its process has ended. Resolves once it is. One that is gone
   * can be harmed in its next life alone, by what it does to itself.
   */
  apply<Level>(harm: LastingHarm<string, Level>, node: ClusterNode, level: Level): Promise<void>;
  /** What lifts it: written down before it is applied. */
  undoOf(harm: LastingHarm, node: ClusterNode): Lift;
  /** Names of those that it is on now. */
  on(harm: Harm): Promise<readonly string[]>;
  /** Whether it has been applied to the node, and yet a process of the node serves without it. */
  escapes?(harm: Harm, node: ClusterNode): boolean;
  /** What has come of it, as whoever does it says; null where nobody does. */
  account(harm: Harm, node: ClusterNode): Promise<Json>;
}

/** Stands for everyone who asks a node's API, as one end of a link. */
export const CLIENTS = 'clients';

/** One direction between two nodes, by name, or between `clients` and a node's API. */
export interface DirectedLink {
  readonly from: string;
  readonly to: string;
}

/** A rule on a set of links, as plain data. */
export interface AppliedRule {
  /** From `newRuleId`. */
  readonly id: string;
  readonly rule: LinkRule;
  readonly links: readonly DirectedLink[];
  /** Decides every draw of this rule. */
  readonly seed: number;
  /** Share of the connections that it hits, drawn for each. Default all. */
  readonly connectionShare?: number;
  /** For a cut: the twins of these nodes take over the links that it takes from the nodes, and reach each other. */
  readonly twins?: readonly string[];
}

/** What a rule has done on one of its links since it came. */
export interface LinkCounter extends DirectedLink {
  /** Bytes that came to the rule. */
  readonly bytes: number;
  /** Bytes that wait on this link now, whichever rule holds them. */
  readonly heldBytes: number;
  /** How often it acted: what was held, delayed, lost, doubled …, and connections that were broken. */
  readonly effects: number;
}

/** What a link has carried, as those count who carry it. */
export interface LinkTraffic extends DirectedLink {
  readonly bytes: number;
}

/** What came of messages that were sent over a link from end to end, on a way that knows nothing of rules. */
export interface LinkProbe extends DirectedLink {
  readonly sent: number;
  readonly arrived: number;
  /** From one end to the other, in milliseconds, of each that arrived in time, in the order of sending. */
  readonly delaysMs: readonly number[];
  /** The probe's own connection over this link was broken. */
  readonly broken: boolean;
  /** How often one arrived again; absent where nothing can be doubled. */
  readonly doubled?: number;
  /** How many arrived after one that was sent later; absent where nobody counts. */
  readonly overtaken?: number;
}

export interface ProbeRequest {
  readonly links: readonly DirectedLink[];
  /**
   * `messages`: through the ports of the nodes themselves, from one to the other, where faults of messages are done.
   * Default: over connections of the probe's own. In simulation both are one.
   */
  readonly over?: 'messages' | undefined;
  /** How many messages on each link, and how far apart. */
  readonly count: number;
  readonly everyMs: number;
  /** How large each is, in bytes: what fits through a narrow link in time tells its bandwidth. Default: as small as can be. */
  readonly bytes?: number;
  /** How long the last one may take before it counts as not arrived. */
  readonly withinMs: number;
}

/** What happens between nodes. Every rule that is applied takes effect on all its links at once. */
export interface LinkControl {
  /** Whoever holds rules of this kind: they end with it. Absent where nobody but the nodes does. */
  holder(kind: LinkRule['kind']): ProcessIdentity | undefined;
  /** An id that no rule of this cluster has had. */
  newRuleId(): string;

  /** Puts a rule in place, or changes the one that has its id. @throws RuleRefused, before anything is changed */
  apply(applied: AppliedRule): Promise<void>;
  /** Takes a rule away, wherever it is; nothing that it held is lost. Does nothing when it is not there. */
  remove(id: string): Promise<void>;
  /** The rules that are there, as their holder says. */
  rules(): Promise<readonly AppliedRule[]>;
  /** What a rule has done, by link. Empty when it is not there. */
  counters(id: string): Promise<readonly LinkCounter[]>;

  /** Bytes that each link has carried so far, whoever sent them. Absent where nobody counts. */
  traffic?(): Promise<readonly LinkTraffic[]>;
  /** Which nodes have dialled which lately. Absent where nodes can call only the services that the description names. */
  connections?(): Promise<readonly DirectedLink[]>;
  /** Absent where no proxy stands between callers and their dependencies. */
  readonly calls?: CallControl;
  /** Present where the deployment was requested with `tapsCalls`. */
  readonly tap?: CallTap | undefined;

  /** Measures links from end to end, on a channel that is independent of counters. Never throws because of what it finds. */
  probe(request: ProbeRequest): Promise<readonly LinkProbe[]>;
}

/** A rule that cannot be: no such link, or this environment cannot do it. */
export class RuleRefused extends Error {
  override readonly name = 'RuleRefused';
}
