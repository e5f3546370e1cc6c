import type { Client, ClientRequest, ClusterNode, Observation, Service } from '@qflow/core';
import type { Naming } from '../system/naming.ts';
import type { WrittenTerms } from '../system/terms.ts';

/** What is to be known of a system of the user's own, however its nodes run. */
export interface SystemOptions extends WrittenTerms {
  /** For reports. Default `command`. */
  readonly name?: string;
  readonly version?: string;
  /** How many nodes it has, whatever an experiment is written for. Absent: as many as are wanted. */
  readonly size?: number;
  /** Names its nodes, in the order of their index, and groups them. Faults select by service, and each has its own tolerance. */
  readonly services?: readonly Service[];
  /** How many faulty nodes a cluster of this size survives. Without a number nothing can be harmed. */
  tolerance(size: number): number;
  /** Kinds of events that its nodes write, for checks to read. Default none. */
  readonly reports?: readonly string[];
  /** Names of the workloads that `client` serves. */
  readonly workloads?: readonly string[];
  /**
   * Speaks to the system. Keys and values of registers and sets carry the id of the run, so that older data says nothing;
   * `naming` tells them from others, for whoever wants to see what the system has.
   */
  client?(request: ClientRequest, naming: Naming): Client;
  /** What a node says of itself. Absent: a node answers when an HTTP GET to its endpoint does, with whatever status. */
  observe?(endpoint: string, withinMs: number, node: ClusterNode): Promise<Omit<Observation, 'node'>>;
}
