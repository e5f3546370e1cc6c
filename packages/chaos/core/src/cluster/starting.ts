import type { ClusterNode } from './node.ts';
import type { Terms } from './promises.ts';

/** Longest time from the start of a node until it is ready. */
export const startTimeoutMs = ({ startsWithinMs = 20_000 }: Terms): number => startsWithinMs;

/** A restart has a log to replay, and shares the machine with the load. */
const RESTART_FACTOR = 2;

/** Longest restart of a node whose first start took `firstStartMs`. A stated timeout holds for both. */
export function restartTimeoutMs(terms: Terms, firstStartMs: number): number {
  const isStated = terms.startsWithinMs !== undefined && terms.isStartTimeoutDefault !== true;
  return Math.max(startTimeoutMs(terms), isStated ? 0 : Math.ceil((RESTART_FACTOR * firstStartMs) / 1_000) * 1_000);
}

/** A node that did not become ready. */
export class NodeDidNotStart extends Error {
  override readonly name = 'NodeDidNotStart';
  readonly node: string;
  /** The node's own failure. Null where the cause lies with the framework or the machine. */
  readonly failure: 'exited' | 'late' | null;
  /** In what way the host was starved, where that explains a failed deployment. */
  starvation: string | null = null;

  constructor(node: ClusterNode, why: string, failure: NodeDidNotStart['failure'] = null) {
    super(`${node.name} did not start: ${why}`);
    this.node = node.name;
    this.failure = failure;
  }
}
