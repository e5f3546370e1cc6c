import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '@qflow/core';
import type { OperatorControl } from './operator-control.ts';

/** Who the nodes are to each other. */
export interface SeatControl {
  /**
   * Gives the place of a node to one with other keys, which the others approve: what starts in its place from then on is
   * that one. Resolves once those count on it that are there.
   */
  replace(node: ClusterNode): Promise<void>;
  /** Has the others take back all whom they have put out, as far as this node knows. What they are put out for later stands. */
  readmit?(asked: ClusterNode): Promise<void>;
}

/** What nodes say of others, in their events. */
export interface WitnessControl {
  /** How many messages of the node each honest node has refused, and blamed it for, by name. */
  refusals(node: ClusterNode): ReadonlyMap<string, number>;
  /** How often each honest node has given the node up as a leader, by name. */
  givenUp(node: ClusterNode): ReadonlyMap<string, number>;
  /** How many connections of peers without a seat the node has refused, by its own count. */
  strangers(node: ClusterNode): number;
}

/** A flow of one step that somebody means no good with. */
export interface RunawayFlow {
  /** As the operation `create` takes it; `id` names it. */
  readonly definition: Json & { readonly id: string };
  /** What its step has to end by: one of its limits, an error, or the clock. */
  readonly ends: 'fuel' | 'memory' | 'stack' | 'output' | 'error' | 'deadline';
  /** The most that it may use until then. */
  readonly limits: { readonly fuel: number; readonly memoryBytes: number };
}

export interface Runaways {
  /** From `newOwner`; the owner of all flows. */
  readonly owner: string;
  readonly flows: readonly RunawayFlow[];
  /** Executions that are started, of each flow in turn. */
  readonly ratePerSecond: number;
  /** The next start waits while so many have no response. Default: no limit. */
  readonly mostOpen?: number;
  /** Whom they are handed in at, in turn. */
  readonly nodes: readonly ClusterNode[];
}

/** What the nodes say themselves of the flows of one owner. */
export interface RunawaysSeen {
  /** Names of the flows of which a node has begun a step. */
  readonly begun: ReadonlySet<string>;
  /** Executions that began, and have not ended. */
  readonly underWay: number;
  /** The most steps that each node had to run at one time, those that wait included, by name. */
  readonly mostAtOnce: ReadonlyMap<string, number>;
}

/** Work that a stranger hands in, as any client may. */
export interface StepControl {
  /** An owner that no flow of this cluster has had. */
  newOwner(): string;
  /** From now on these flows are started. Resolves once the cluster knows them. @throws Error when it refuses one */
  runAway(runaways: Runaways): Promise<void>;
  /** Starts no more, and aborts what is under way. Resolves once nothing is. Does nothing where nothing was started. */
  abort(owner: string): Promise<void>;
  seen(owner: string): RunawaysSeen;
}

/** Files of nodes that are named after their content. */
export interface BlockDisks {
  /** Removes some, and swaps the content of others. Wants the node not to be running. */
  damage(node: ClusterNode): Promise<void>;
  /** A digest of each, as read from the disk, by name. */
  digests(node: ClusterNode): Promise<Readonly<Record<string, string>>>;
}

/** The controls that Qflow adds to a cluster. */
export interface QflowControls {
  readonly seats: SeatControl;
  readonly operator: OperatorControl;
  readonly steps: StepControl;
  readonly witnesses: WitnessControl;
  readonly blocks: BlockDisks;
}

export const controlsOf = (cluster: Cluster): Partial<QflowControls> => cluster.controls ?? {};

/** @throws Error when the cluster lacks the control */
export function qflowControl<Name extends keyof QflowControls>(cluster: Cluster, name: Name): QflowControls[Name] {
  const found = controlsOf(cluster)[name];
  if (found === undefined) throw new Error(`this cluster has no control of ${name}`);
  return found;
}
