import type { ClusterNode } from './node.ts';
import type { Terms } from './promises.ts';

/** Longest time from the start of a node until it is ready. */
export const startTimeoutMs = ({ startsWithinMs = 20_000 }: Terms): number => startsWithinMs;

/** A node that did not become ready. */
export class NodeDidNotStart extends Error {
  override readonly name = 'NodeDidNotStart';
  readonly node: string;
  /** The node's own failure. Null where the cause lies with the framework or the machine. */
  readonly failure: 'exited' | 'late' | null;

  constructor(node: ClusterNode, why: string, failure: NodeDidNotStart['failure'] = null) {
    super(`${node.name} did not start: ${why}`);
    this.node = node.name;
    this.failure = failure;
  }
}
