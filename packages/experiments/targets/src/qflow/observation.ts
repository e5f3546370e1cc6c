import type { ClusterNode, Observation } from '@qflow/core';
import type { BlockCopies, NodeStatus } from '@qflow/engine';

const nameOf = (index: number): string => `n${index + 1}`;

export interface NodeHealth extends Pick<NodeStatus, 'leader' | 'finalized' | 'connected' | 'condition'> {
  /** Names all that it has of documents, once its peers have the same; absent from a node that does not say so. */
  readonly documents?: string | null;
  /** The same, of the events that are broadcast. */
  readonly broadcast?: string | null;
  /** How many executions of flows have steps to run. */
  readonly executionsUnderWay?: number;
  /** How many copies of blocks it lacks. */
  readonly blocks?: Pick<BlockCopies, 'missing'>;
  readonly clock?: NonNullable<Observation['clock']>;
}

/** What a node says of itself, in the framework's words. */
export function observationOf(
  node: ClusterNode,
  { leader, finalized, connected, condition, documents, broadcast, blocks, executionsUnderWay, clock }: NodeHealth,
): Observation {
  // Two nodes that do not know yet are not the same.
  const digests = {
    ...(documents === undefined ? {} : { documents: documents ?? `not settled at ${node.name}` }),
    ...(broadcast === undefined ? {} : { events: broadcast ?? `not settled at ${node.name}` }),
  };
  return {
    node,
    answered: true,
    leader: nameOf(leader),
    height: finalized.height,
    connected: connected.map(nameOf),
    condition,
    ...(clock === undefined ? {} : { clock }),
    ...(executionsUnderWay === undefined ? {} : { underWay: executionsUnderWay + (blocks?.missing ?? 0) }),
    digests,
    // Programs written for earlier releases read these two.
    ...(digests.documents === undefined ? {} : { documents: digests.documents }),
    ...(digests.events === undefined ? {} : { delivered: digests.events }),
  };
}
