import type { ClusterNode, Observation } from '@qflow/core';
import type { BlockCopies, NodeStatus } from '@qflow/engine';

const nameOf = (index: number): string => `n${index + 1}`;

export interface NodeHealth
  extends Pick<NodeStatus, 'leader' | 'finalized' | 'connected' | 'condition' | 'reachesQuorum'> {
  /** The verdict of the HTTP API; absent in simulation. */
  readonly status?: string;
  /** Why it is not ready. */
  readonly reasons?: readonly string[];
  /** Names all that it has of documents, once its peers have the same; absent from a node that does not say so. */
  readonly documents?: string | null;
  /** The same, of the events that are broadcast. */
  readonly broadcast?: string | null;
  /** How many executions of flows have steps to run. */
  readonly executionsUnderWay?: number;
  /** How many copies of blocks it lacks, and how many of those no node has. */
  readonly blocks?: Pick<BlockCopies, 'missing'> & Partial<Pick<BlockCopies, 'lost'>>;
  readonly clock?: NonNullable<Observation['clock']>;
}

/** What a node says of itself, in the framework's words. */
export function observationOf(node: ClusterNode, health: NodeHealth): Observation {
  const { leader, finalized, connected, condition, documents, broadcast, blocks, executionsUnderWay, clock } = health;
  // Two nodes that do not know yet are not the same.
  const digests = {
    ...(documents === undefined ? {} : { documents: documents ?? `not settled at ${node.name}` }),
    ...(broadcast === undefined ? {} : { events: broadcast ?? `not settled at ${node.name}` }),
  };
  // A copy that no node has will never come. If a client was promised that block, the checks of blocks fail.
  const copiesToCome = (blocks?.missing ?? 0) - (blocks?.lost ?? 0);
  return {
    node,
    answered: true,
    ...readinessOf(health),
    leader: nameOf(leader),
    height: finalized.height,
    connected: connected.map(nameOf),
    condition,
    ...(clock === undefined ? {} : { clock }),
    ...(executionsUnderWay === undefined ? {} : { underWay: executionsUnderWay + copiesToCome }),
    digests,
  };
}

function readinessOf({ status, reasons, condition, reachesQuorum }: NodeHealth): Pick<Observation, 'ready' | 'cause'> {
  if (reasons !== undefined && reasons.length > 0) return { ready: false, cause: reasons.join('; ') };
  return { ready: status === undefined ? condition !== 'failing' && reachesQuorum : status === 'ok' };
}
